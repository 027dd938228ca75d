// Texts of address books.
export const books = {
  "books.book": "Adresboek",
  "books.all": "Alle adresboeken",
  "books.manage": "Adresboeken beheren",
  "books.new": "Nieuw adresboek",
  "books.rename": "Adresboek hernoemen",
  "books.delete": "Adresboek verwijderen",
  "books.deleteTitle": "‘{name}’ verwijderen?",
  "books.deleteText": {
    one: "Ook {count} contact wordt verwijderd, op alle apparaten.",
    other: "Ook {count} contacten worden verwijderd, op alle apparaten.",
  },
  "books.importInto": "Importeren in ‘{name}’",
};
