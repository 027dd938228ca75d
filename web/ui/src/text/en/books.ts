// Texts of address books.
export const books = {
  "books.book": "Address book",
  "books.all": "All address books",
  "books.manage": "Manage address books",
  "books.new": "New address book",
  "books.rename": "Rename address book",
  "books.delete": "Delete address book",
  "books.deleteTitle": "Delete “{name}”?",
  "books.deleteText": {
    one: "{count} contact is deleted with it, on all devices.",
    other: "{count} contacts are deleted with it, on all devices.",
  },
  "books.importInto": "Import into “{name}”",
};
