// Texts of shared folders.
export const sharing = {};
