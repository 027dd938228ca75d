// Texts of address books.
export const books = {
  "books.book": "Rubrica",
  "books.all": "Tutte le rubriche",
  "books.manage": "Gestisci le rubriche",
  "books.new": "Nuova rubrica",
  "books.rename": "Rinomina la rubrica",
  "books.delete": "Elimina la rubrica",
  "books.deleteTitle": "Eliminare «{name}»?",
  "books.deleteText": {
    one: "Viene eliminato anche {count} contatto, su tutti i dispositivi.",
    other: "Vengono eliminati anche {count} contatti, su tutti i dispositivi.",
  },
  "books.importInto": "Importa in «{name}»",
};
