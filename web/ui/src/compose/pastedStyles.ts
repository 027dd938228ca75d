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
  const isTransparent = /^(?:|initial|transparent|rgba\(.*, 0\))$/.test(backgroundColor);
  return !isTransparent || backgroundImage.includes("(") || element.hasAttribute("bgcolor");
}

/** A browser copies the light text of a dark page without the page's background. */
export function removeLightColors(parent: Element): void {
  for (const element of parent.children) {
    if (hasBackground(element)) continue;
    const { style, classList } = element as HTMLElement;
    // The class marks a colour that was chosen in the toolbar.
    if (lightness(style.color) > LIGHTNESS_MAX && !classList.contains("color")) style.removeProperty("color");
    removeLightColors(element);
  }
}

/** Word's bullets are letters of a symbol font. */
export function replaceWordBullets(body: HTMLElement): void {
  for (const { parentElement: font } of body.querySelectorAll("span > [style*=mso-list][style*=Ignore]"))
    if (font && /Wingdings|Symbol/.test(font.style.fontFamily)) font.replaceWith("•\u00a0");
}
