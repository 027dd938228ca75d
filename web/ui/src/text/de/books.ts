// Texts of address books.
export const books = {
  "books.book": "Adressbuch",
  "books.all": "Alle Adressbücher",
  "books.manage": "Adressbücher verwalten",
  "books.new": "Neues Adressbuch",
  "books.rename": "Adressbuch umbenennen",
  "books.delete": "Adressbuch löschen",
  "books.deleteTitle": "„{name}“ löschen?",
  "books.deleteText": {
    one: "{count} Kontakt wird mitgelöscht, auf allen Geräten.",
    other: "{count} Kontakte werden mitgelöscht, auf allen Geräten.",
  },
  "books.importInto": "In „{name}“ importieren",
};
