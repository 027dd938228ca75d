// The sizes of images, line breaks, the direction of paragraphs, and the scale of a message that is too wide.

/** Fits 850 pixels on a phone. What is wider still scrolls sideways. */
const SCALE_MIN = 0.4;
/** Longer than any word or number: a URL or a token, which would stretch its table. */
const LONG_RUN = /[!-~]{30}(?=[!-~]{10})/g;
const RIGHT_TO_LEFT = /[\u0590-\u08ff]/;

/** Outlook fixes both sides of a picture in its style. When the picture is narrowed, its height has to follow. */
function freeHeight({ style }) {
  const [width, height] = [style.width, style.height].map((side) => /^([\d.]+)(px|pt|in|cm)$/.exec(side));
  if (!width || width[2] !== height?.[2] || Number(width[1]) * Number(height[1]) === 0) return;
  style.aspectRatio = `${width[1]} / ${height[1]}`;
  style.height = "auto";
}

/** Gives images the proportions that the message states, also when they are blocked. */
export function sizeImages() {
  for (const image of document.querySelectorAll("img")) {
    const [width, height] = ["width", "height"].map((name) =>
      Number(/^(\d+)(px)?$/.exec(image.getAttribute(name) ?? "")?.[1] ?? 0),
    );
    if (!image.closest("table")) freeHeight(image);
    const isMissing = !image.hasAttribute("src");
    if (width && height && (isMissing || image.style.height !== "auto"))
      image.style.aspectRatio ||= `${width} / ${height}`;
    if (!isMissing) continue;
    image.dataset.missing = "";
    if (image.alt.trim()) continue;
    // Browsers collapse an image that has neither a source nor a text.
    const size = `width='${width || height || 1}' height='${height || Math.min(width, 24) || 1}'`;
    image.src = `data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' ${size}/%3E`;
  }
}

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

/** @param {HTMLElement} part */
export function fit(part) {
  let scale = 1;
  part.style.zoom = "";
  const excess = () => (part.scrollWidth - part.clientWidth) * scale;
  // Borders and letters do not shrink exactly in proportion.
  for (let round = 0; round < 3 && part.clientWidth > 0 && excess() > 0; round++) {
    scale = Math.max(SCALE_MIN, (scale * part.clientWidth) / (part.scrollWidth + 1));
    part.style.zoom = String(scale);
  }
  // If scrolling is needed anyway, the text may as well be readable.
  if (scale === SCALE_MIN && excess() > 1) part.style.zoom = "";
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
