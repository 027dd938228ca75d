// Styles of pasted HTML that work only where it was copied from.
import { BLOCKS, keepSpaces } from "./text";

/** White space between their children is never shown. */
const CONTAINERS = "table, thead, tbody, tfoot, tr, colgroup, ol, ul";
/** Of 1. Lighter text is hard to read on white. */
const LIGHTNESS_MAX = 0.75;

function startsLine({ previousSibling, parentNode }: Node): boolean {
  if (previousSibling) return previousSibling.nodeName === "BR";
  return !parentNode || BLOCKS.has(parentNode.nodeName) || startsLine(parentNode);
}

/** Turns what `white-space` preserves into line breaks and no-break spaces: the editor collapses it outside `<pre>`. */
export function keepWhiteSpace(element: HTMLElement, inherited = "collapse"): void {
  if (element.nodeName === "PRE") return;
  const mode = element.style.getPropertyValue("white-space-collapse") || inherited;
  const isKept = /^(?:preserve|break-spaces)/.test(mode) && !element.matches(CONTAINERS);
  for (const child of [...element.childNodes]) {
    if (child instanceof HTMLElement) keepWhiteSpace(child, mode);
    if (!isKept || !(child instanceof Text)) continue;
    const text = mode === "preserve-breaks" ? child.data : keepSpaces(child.data, startsLine(child));
    const lines = text.split("\n");
    child.data = lines.pop()!;
    for (const line of lines) child.before(line, element.ownerDocument.createElement("br"));
    if (child.data === "") child.remove();
  }
}

/** Of a colour as browsers copy it; 0 for other notations. */
function lightness(color: string): number {
  const [first = 0, green = 0, blue = 0] = color.match(/[\d.]+/g)?.map(Number) ?? [];
  if (color.startsWith("rgb")) return (0.299 * first + 0.587 * green + 0.114 * blue) / 255;
  return color.startsWith("okl") ? first : Number(color === "white");
}

function hasBackground(element: Element): boolean {
  const { backgroundColor, backgroundImage } = (element as HTMLElement).style;
  const isFaint = /^(?:|initial|transparent|rgba\(.*, 0(?:\.[0-4]\d*)?\))$/.test(backgroundColor);
  return !isFaint || backgroundImage.includes("(") || element.hasAttribute("bgcolor");
}

/** Whether the node, or an element around it inside `root`, has a background. */
export function isOnBackground(node: Node | null, root: Node): boolean {
  if (!node || node === root) return false;
  return (node instanceof HTMLElement && hasBackground(node)) || isOnBackground(node.parentNode, root);
}

/** A browser copies the light text of a dark page without the page's background. Inner backgrounds keep it. */
export function removeLightColors(parent: Element, removed = ""): void {
  for (const element of parent.children) {
    const { style, classList } = element as HTMLElement;
    const color = style.color || removed;
    if (hasBackground(element)) {
      style.color = color;
      continue;
    }
    // The class marks a colour that was chosen in the toolbar.
    const isLight = lightness(color) > LIGHTNESS_MAX && !classList.contains("color");
    if (isLight) style.removeProperty("color");
    removeLightColors(element, isLight ? color : "");
  }
}

/** Squire drops colour names of `<font>`, and `<mark>` with the spaces around it. */
export function moveColorsToSpans(body: HTMLElement): void {
  for (const element of body.querySelectorAll<HTMLElement>("mark, font[color]")) {
    const span = body.ownerDocument.createElement("span");
    span.style.color = element.style.color || (element.getAttribute("color") ?? "");
    span.append(...element.childNodes);
    if (element.nodeName === "MARK") {
      span.style.color ||= "black";
      span.style.backgroundColor = element.style.backgroundColor || "yellow";
      element.replaceWith(span);
    } else element.append(span);
  }
}

/** Word's bullets are letters of a symbol font, or an "o". */
export function replaceWordBullets(body: HTMLElement): void {
  for (const { parentElement: font } of body.querySelectorAll("span > [style*=mso-list][style*=Ignore]"))
    if (font && (/Wingdings|Symbol/.test(font.style.fontFamily) || font.textContent.trim() === "o"))
      font.replaceWith("•\u00a0");
}
