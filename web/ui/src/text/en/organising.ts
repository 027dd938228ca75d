// Texts of searches, labels and context menus.
export const organising = {};
