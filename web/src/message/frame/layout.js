// Line breaks, the direction of paragraphs, and what can be seen.

/** Longer than any word or number: a URL or a token, which would stretch its table. */
const LONG_RUN = /[!-~]{30}(?=[!-~]{10})/g;
const RIGHT_TO_LEFT = /[\u0590-\u08ff]/;

export function arrangeText() {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const texts = [];
  while (walker.nextNode()) texts.push(/** @type {Text} */ (walker.currentNode));
  const undirected = [];
  for (const text of texts) {
    const block =
      RIGHT_TO_LEFT.test(text.data) && text.parentElement?.closest("p, div, li, td, th, h1, h2, h3");
    if (block && !block.closest("[dir], [style*=direction]")) undirected.push(block);
    const runs = [...text.data.matchAll(LONG_RUN)];
    if (runs.length === 0 || !text.parentElement?.closest("table")) continue;
    const pieces = new DocumentFragment();
    let start = 0;
    for (const run of runs)
      pieces.append(
        text.data.slice(start, (start = run.index + run[0].length)),
        document.createElement("wbr"),
      );
    text.replaceWith(pieces, text.data.slice(start));
  }
  // Templates set this for long URLs, but on a phone it also splits prices.
  const cells = /** @type {HTMLElement[]} */ ([...document.querySelectorAll("td, th")]);
  for (const cell of cells.filter((cell) => getComputedStyle(cell).wordBreak === "break-word"))
    cell.style.wordBreak = "normal";
  for (const block of undirected) block.setAttribute("dir", "auto");
}

/** Whether most of an element can be seen. @param {HTMLElement} element */
export function isVisible(element) {
  const box = element.getBoundingClientRect();
  if (box.width * box.height === 0 || getComputedStyle(element).visibility !== "visible") return false;
  const [x, y] = [box.left + box.width / 2, box.top + box.height / 2];
  for (let outer = element; outer !== document.body; outer = outer.parentElement ?? document.body) {
    const { opacity, overflow } = getComputedStyle(outer);
    const { left, right, top, bottom } = outer.getBoundingClientRect();
    if (opacity === "0" || (overflow !== "visible" && (x < left || x > right || y < top || y > bottom)))
      return false;
  }
  return true;
}
