// Fits a message that is too wide for its frame: text wraps where it can, and only what cannot wrap is scaled down.

/** Fits 850 pixels on a phone. What is wider still scrolls sideways. */
const SCALE_MIN = 0.4;
/** Each block costs a layout. A message with more is scaled as a whole. */
const WIDE_BLOCKS_MAX = 50;

/** @type {Map<HTMLElement, (() => void)[]>} For each part, what takes back the changes for the last width. */
const undoing = new Map();

const overflows = (element) => element.scrollWidth > element.clientWidth + 1;
const widthOf = (element) => element.getBoundingClientRect().width;
const lettersIn = (element) => element.innerText.replace(/\s/g, "").length;

/** Returns what takes the change back. */
function override({ style }, name, value) {
  const before = [style.getPropertyValue(name), style.getPropertyPriority(name)];
  style.setProperty(name, value, "important");
  return () => style.setProperty(name, ...before);
}

function undo(changes) {
  for (const change of changes.splice(0).reverse()) change();
}

/** The width that the elements around a block leave for it, if none of them is stretched. */
function roomFor(block, part) {
  let room = part.clientWidth;
  for (let outer = block; outer !== part.parentElement; outer = outer.parentElement) {
    const style = getComputedStyle(outer);
    const pixels = (name) => Math.max(0, parseFloat(style.getPropertyValue(name)) || 0);
    for (const side of ["left", "right"]) {
      if (outer !== part && outer.localName !== "table") room -= pixels(`margin-${side}`);
      if (outer !== block) room -= pixels(`padding-${side}`) + pixels(`border-${side}-width`);
      if (outer !== block && outer.localName === "table") room -= pixels("border-spacing");
    }
  }
  return room;
}

/** Blocks whose markup asks for more than the width of the part. */
function statedWide(part) {
  const pixels = (length) => Number(/^([\d.]+)(px)?$/.exec(length ?? "")?.[1] ?? 0);
  return [...part.querySelectorAll("table, div, p, hr, img")].filter((block) => {
    const stated = [block.getAttribute("width"), block.style.width, block.style.minWidth].map(pixels);
    return Math.max(...stated) > part.clientWidth && widthOf(block) > part.clientWidth;
  });
}

/** The outermost blocks that reach beyond their parents. */
function protruding(outer) {
  return [...outer.children].flatMap((block) => {
    if (widthOf(block) > outer.clientWidth + 1) return block.clientWidth > 0 ? [block] : [];
    return overflows(block) && getComputedStyle(block).overflowX === "visible" ? protruding(block) : [];
  });
}

/** Lets blocks of one column wrap, unless the text would then outgrow a box of fixed height. */
function narrow(part) {
  const blocks = statedWide(part).filter(
    (block) => block.localName !== "img" && !block.querySelector(":is(td, th) + :is(td, th)"),
  );
  if (blocks.length === 0) return [];
  const outgrown = () =>
    [...part.querySelectorAll("div, p, a, span")].filter((box) => box.scrollHeight > box.clientHeight + 4)
      .length;
  const before = outgrown();
  const changes = blocks.flatMap((block) => [
    override(block, "width", block.localName === "table" ? "100%" : "auto"),
    override(block, "min-width", "0"),
  ]);
  if (outgrown() > before) undo(changes);
  return changes;
}

/** Scales each block on its own, if the part has text beside them. */
function shrink(blocks, part) {
  if (blocks.length > WIDE_BLOCKS_MAX) return [];
  const outermost = blocks.filter((block) => !blocks.some((other) => other.contains(block.parentElement)));
  if (outermost.reduce((sum, block) => sum + lettersIn(block), 0) >= lettersIn(part)) return [];
  return outermost.flatMap((block) => {
    const scale = (roomFor(block, part) - 2) / Math.max(widthOf(block), block.scrollWidth);
    return scale >= SCALE_MIN && scale < 1 && !block.style.zoom
      ? [override(block, "zoom", String(scale))]
      : [];
  });
}

function scaleWhole(part) {
  let scale = 1;
  const excess = () => (part.scrollWidth - part.clientWidth) * scale;
  // Borders and letters do not shrink exactly in proportion.
  for (let round = 0; round < 3 && excess() > 0; round++) {
    scale = Math.max(SCALE_MIN, (scale * part.clientWidth) / (part.scrollWidth + 1));
    part.style.zoom = String(scale);
  }
  // If scrolling is needed anyway, the text may as well be readable.
  if (scale === SCALE_MIN && excess() > 1) part.style.zoom = "";
}

/** @param {HTMLElement} part */
export function fit(part) {
  const changes = undoing.get(part) ?? [];
  undoing.set(part, changes);
  undo(changes);
  part.style.zoom = "";
  if (part.clientWidth === 0) return;
  const steps = [narrow, () => shrink(statedWide(part), part), () => shrink(protruding(part), part)];
  for (const step of steps) if (overflows(part)) for (const change of step(part)) changes.push(change);
  scaleWhole(part);
}
