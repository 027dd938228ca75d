// The copy of a message's HTML that is printed: browsers cut a frame at the end of a page, even through a line.
// It exists only during printing. No markup is parsed, and it gets only elements and attributes that do nothing.

/** Text, or an element with its attributes and children, as the frame describes them. */
export type Described = string | [string, [string, string][], Described[]];

const ELEMENTS =
  /^(a|b|bd[io]|big|blockquote|w?br|caption|center|code|col(group)?|d[dlt]|del|div|em|font|h[1-6r]|i|img|ins|li|mark|[ou]l|p|pre|q|s|small|strike|strong|su[bp]|table|tbody|t[dhrt]|tfoot|thead|u)$/;
const BLOCKS = /^(address|article|aside|details|fig.*|footer|header|main|nav|section|summary)$/;
const ATTRIBUTES =
  /^(v?align|alt|(bg)?color|border|cell(padd|spac)ing|class|clear|(col|row)?span|data-missing|dir|face|height|id|lang|nowrap|reversed|rules|size|start|style|type|width)$/;
const IMAGE = /^data:image\/.*|\/(inline|remote)(\/[\w-][\w.~-]*)+$/s;
/** What fits between the margins of A4 and Letter. */
const PAGE_PIXELS = 660;

export function build(node: Described): Node {
  if (typeof node === "string") return document.createTextNode(node);
  const [name, attributes, children] = node;
  const element = document.createElement(ELEMENTS.test(name) ? name : BLOCKS.test(name) ? "div" : "span");
  for (const [key, value] of attributes) {
    const source = (key === "src" || key === "background") && IMAGE.exec(value)?.[0];
    if (source || ATTRIBUTES.test(key)) element.setAttribute(key, source || value);
  }
  for (const child of children) element.append(build(child));
  return element;
}

/** Fills the shadow tree of `host`, which keeps the message's style sheets from the page. */
export function showCopy(host: HTMLElement, copy: string): void {
  const { nodes, css }: { nodes: Described[]; css: string } = JSON.parse(copy);
  const root = host.shadowRoot ?? host.attachShadow({ mode: "open" });
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  root.adoptedStyleSheets = [sheet];
  root.replaceChildren(...nodes.map(build));
  host.style.cssText = `width:${PAGE_PIXELS}px`;
  host.style.cssText = `zoom:${PAGE_PIXELS / host.scrollWidth}`;
}
