// Texts of address books.
export const books = {
  "books.book": "Libreta de direcciones",
  "books.all": "Todas las libretas",
  "books.manage": "Gestionar las libretas",
  "books.new": "Nueva libreta",
  "books.rename": "Cambiar el nombre de la libreta",
  "books.delete": "Eliminar la libreta",
  "books.deleteTitle": "¿Eliminar «{name}»?",
  "books.deleteText": {
    one: "Con ella se elimina {count} contacto, en todos los dispositivos.",
    other: "Con ella se eliminan {count} contactos, en todos los dispositivos.",
  },
  "books.importInto": "Importar en «{name}»",
};
