// Texts of address books.
export const books = {
  "books.book": "Carnet d’adresses",
  "books.all": "Tous les carnets",
  "books.manage": "Gérer les carnets",
  "books.new": "Nouveau carnet",
  "books.rename": "Renommer le carnet",
  "books.delete": "Supprimer le carnet",
  "books.deleteTitle": "Supprimer « {name} » ?",
  "books.deleteText": {
    one: "{count} contact sera supprimé avec lui, sur tous les appareils.",
    other: "{count} contacts seront supprimés avec lui, sur tous les appareils.",
  },
  "books.importInto": "Importer dans « {name} »",
};
