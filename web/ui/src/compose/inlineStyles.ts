// Turns the style sheets of quoted and pasted HTML into `style` attributes. The layout survives, and no foreign rule can
// reach this page or the sender's own words. The result still has to pass `toFragment`.
import { rulesOf, type Rule } from "./cssRules";
import { toInertDocument } from "./sanitize";

/** A rule is copied to every element that it matches, so a small sheet could make a huge message. */
const ADDED_CHARACTERS_MAX = 2_000_000;
/** Rules times elements: bounds the time for which the page is blocked. */
const MATCHES_MAX = 20_000_000;

function select(root: HTMLElement, selector: string): Iterable<HTMLElement> {
  try {
    return root.querySelectorAll<HTMLElement>(selector);
  } catch {
    // A namespace prefix is valid only inside its sheet.
    return [];
  }
}

/** The declarations for each element, the weakest first. At a limit, the weakest rules are left out. */
function match(root: HTMLElement, rules: Rule[]): Map<HTMLElement, string> {
  const matched = new Map<HTMLElement, string>();
  const rulesMax = MATCHES_MAX / root.querySelectorAll("*").length;
  let added = 0;
  for (const { selector, style } of rules.toReversed().slice(0, rulesMax)) {
    const { cssText } = style;
    if (cssText === "") continue;
    for (const element of select(root, selector)) {
      if ((added += cssText.length) > ADDED_CHARACTERS_MAX) return matched;
      matched.set(element, cssText + (matched.get(element) ?? ""));
    }
  }
  return matched;
}

/** The body of a document, in a tree that loads nothing. */
export function styledBody(html: string): HTMLElement {
  const root = toInertDocument(html);
  for (const [{ style }, declarations] of match(root, rulesOf(html))) {
    // The parser applies the cascade. Outlook ignores inline declarations that are marked as important.
    style.cssText = declarations + style.cssText;
    style.cssText = style.cssText.replaceAll(" !important", "");
  }
  for (const element of select(root, "[background]"))
    element.style.backgroundImage ||= `url(${JSON.stringify(element.getAttribute("background"))})`;
  const body = root.querySelector("body") ?? root;
  if (root.dir) body.dir ||= root.dir;
  return body;
}

/** A document as a part of another one, with the colours, font and direction of its body. */
export function inlineStyles(html: string): string {
  if (!/<(?:style|body|html)\b|\bbackground=/i.test(html)) return html;
  const body = styledBody(html);
  const { style } = body;
  style.backgroundColor ||= body.getAttribute("bgcolor") ?? "";
  style.color ||= body.getAttribute("text") ?? "";
  // Sizes and positions were meant for a whole window.
  for (const name of [...style])
    if (!/^(?:background|color|font|line-height|text-align|direction|padding)/.test(name))
      style.removeProperty(name);
  if (style.length === 0 && !body.dir) return body.innerHTML;
  const wrapper = body.ownerDocument.createElement("div");
  wrapper.style.cssText = style.cssText;
  if (body.dir) wrapper.dir = body.dir;
  while (body.firstChild) wrapper.append(body.firstChild);
  return wrapper.outerHTML;
}
