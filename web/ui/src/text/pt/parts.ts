// Texts of attached messages, bounces, signatures and the file viewer.
export const parts = {};
