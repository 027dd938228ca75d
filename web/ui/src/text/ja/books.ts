// Texts of address books.
export const books = {
  "books.book": "アドレス帳",
  "books.all": "すべてのアドレス帳",
  "books.manage": "アドレス帳を管理",
  "books.new": "新しいアドレス帳",
  "books.rename": "アドレス帳の名前を変更",
  "books.delete": "アドレス帳を削除",
  "books.deleteTitle": "「{name}」を削除しますか？",
  "books.deleteText": "{count} 件の連絡先もすべての端末から削除されます。",
  "books.importInto": "「{name}」にインポート",
};
