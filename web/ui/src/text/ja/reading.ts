// Texts of how messages are shown and printed.
export const reading = {
  "reading.quoteHide": "引用を隠す",
  "reading.fixedFont": "等幅フォントで表示",
  "reading.normalFont": "通常のフォントで表示",
  "reading.originalColours": "元の配色で表示",
  "reading.darkColours": "ダーク配色で表示",
};
