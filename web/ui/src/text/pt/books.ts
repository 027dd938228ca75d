// Texts of address books.
export const books = {
  "books.book": "Catálogo de endereços",
  "books.all": "Todos os catálogos",
  "books.manage": "Gerenciar catálogos",
  "books.new": "Novo catálogo",
  "books.rename": "Renomear catálogo",
  "books.delete": "Excluir catálogo",
  "books.deleteTitle": "Excluir “{name}”?",
  "books.deleteText": {
    one: "{count} contato também será excluído, em todos os dispositivos.",
    other: "{count} contatos também serão excluídos, em todos os dispositivos.",
  },
  "books.importInto": "Importar para “{name}”",
};
