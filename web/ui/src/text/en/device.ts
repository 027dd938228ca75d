// Texts of notifications and offline reading.
export const device = {};
