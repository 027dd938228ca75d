// Choosing the sender, the time to undo sending, and `mailto:` links.

export const sender = {
  "sender.title": "別のアドレスから送信",
  "sender.other": "別のアドレス…",
  "sender.otherHint": "「+文字列」を付けた自分のアドレスや、マスクアドレスなど。",
  "sender.masked": "{address}（マスク）",
  "sender.foreignMask":
    "このメールは他の人のマスクアドレスを経由しています。別のアドレスから返信すると、持ち主が知られるおそれがあります。",
  "sender.noImage": "このファイルはブラウザーで読み込める画像ではありません。",
  "sender.undo": "送信の取り消し",
  "sender.undoHint": "メッセージが送信されるまでの待ち時間です。",
  "sender.seconds": "{count} 秒",
  "sender.off": "オフ",
  "sender.mailto": "メールリンク",
  "sender.mailtoHint": "他のサイトでメールアドレスをクリックしたときに、ここで作成します。",
  "sender.mailtoUse": "このアプリを使う",
  "sender.mailtoAsked": "ブラウザーで許可してください。アドレスバーに確認が表示される場合があります。",
};
