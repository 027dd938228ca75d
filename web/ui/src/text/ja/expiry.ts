// Texts of the expiry of mail.
export const expiry = {
  "expiry.line": "ここにあるメールは{time}後に削除されます。",
  "expiry.title": "自動削除",
  "expiry.titleOf": "自動削除：{name}",
  "expiry.choice": "古いメールの削除",
  "expiry.default": "サーバーの既定：{time}後",
  "expiry.defaultNever": "サーバーの既定：削除しない",
  "expiry.never": "削除しない",
  "expiry.afterDays": "指定した日数の後",
  "expiry.days": "日数",
  "expiry.hint": "日数は、この設定を変更した時点とメールがフォルダーに入った時点のうち、遅い方から数えます。",
  "expiry.stays": "フラグ付きと返信済みのメールは残ります。",
  "expiry.staysInTrash": "フラグ付きのメールは残ります。",
  "expiry.staysInJunk": "フラグ付き、返信済み、「迷惑メールではない」としたメールは残ります。",
};
