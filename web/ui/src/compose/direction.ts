// Marks right-to-left paragraphs explicitly: not every mail program knows `dir="auto"`.

const RIGHT_TO_LEFT =
  /^\P{L}*(?=\p{L})[\p{sc=Arabic}\p{sc=Hebrew}\p{sc=Syriac}\p{sc=Thaana}\p{sc=Nko}\p{sc=Adlam}]/u;
const PARAGRAPHS = "div, p, ul, ol, h1, h2, h3";

/** The first letter decides (Unicode UAX 9, rule P2), unless a direction is set already. */
export function markDirection(fragment: DocumentFragment): DocumentFragment {
  for (const block of fragment.querySelectorAll(PARAGRAPHS)) {
    if (block.matches("div") && block.querySelector(PARAGRAPHS)) continue;
    if (RIGHT_TO_LEFT.test(block.textContent) && !block.closest("[dir]")) block.setAttribute("dir", "rtl");
  }
  return fragment;
}
