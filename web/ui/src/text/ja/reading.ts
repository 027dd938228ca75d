// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "引用を隠す",
  "reading.fixedFont": "等幅フォントで表示",
  "reading.normalFont": "通常のフォントで表示",
  "reading.originalColours": "元の配色で表示",
  "reading.darkColours": "ダーク配色で表示",
  "reading.verifiedImages": "確認済みの差出人の画像を表示",
  "reading.verifiedImagesHint":
    "迷惑メールは除きます。開封した日時は差出人に伝わることがありますが、場所は伝わりません。",
};
