// Texts of how messages are shown and printed.
export const reading = {};
