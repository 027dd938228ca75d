// Plain text of messages: quoting, HTML to text and back. No markup is parsed here: HTML comes as a sanitised tree.

/** Quotes by `> `, without the signature of the original. */
export function quoteText(text: string): string {
  const lines = text.replace(/\r\n?/gu, "\n").trimEnd().split("\n");
  const signature = lines.findLastIndex((line) => line === "-- ");
  const kept = signature > 0 ? lines.slice(0, signature) : lines;
  while (kept.length > 0 && kept.at(-1)!.trim() === "") kept.pop();
  return kept.map((line) => (line.startsWith(">") || line === "" ? `>${line}` : `> ${line}`)).join("\n");
}

export function escapeHtml(text: string): string {
  const entities: Record<string, string> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;" };
  return text.replace(/[&<>"]/gu, (character) => entities[character]!);
}

/** Uses no-break spaces where HTML would collapse white space. A tab counts as four spaces. */
export function keepSpaces(text: string, startsLine = true): string {
  const kept = text.replaceAll("\t", "    ").replace(/(?<=\n) | (?= )/gu, "\u00a0");
  return startsLine ? kept.replace(/^ /u, "\u00a0") : kept;
}

/** One block for each line, as the editor makes them; runs of spaces stay visible. */
export function textToHtml(text: string): string {
  const lines = text.replace(/\r\n?/gu, "\n").split("\n");
  const spaces = (line: string) => escapeHtml(keepSpaces(line)).replace(/\u00a0|(?<=^--) $/gu, "&nbsp;");
  return lines.map((line) => `<div>${spaces(line) || "<br>"}</div>`).join("");
}

export const BLOCKS = new Set(
  "ADDRESS ARTICLE ASIDE BLOCKQUOTE CENTER DD DIV DL DT FIGURE FOOTER FORM H1 H2 H3 H4 H5 H6 HEADER HR LI MAIN NAV OL P PRE SECTION TABLE TR UL".split(
    " ",
  ),
);
const HIDDEN = new Set(["STYLE", "SCRIPT", "HEAD", "TITLE", "TEMPLATE"]);

/** Collects lines; an open line is ended by the next block. */
class Lines {
  private lines: string[] = [""];

  add(text: string, isPreformatted: boolean): void {
    if (isPreformatted) {
      const [first = "", ...rest] = text.split("\n");
      this.lines[this.lines.length - 1] += first;
      this.lines.push(...rest);
      return;
    }
    const open = this.lines.at(-1)!;
    const words = text.replace(/[ \t\r\n]+/gu, " ");
    this.lines[this.lines.length - 1] += open === "" || open.endsWith(" ") ? words.replace(/^ /u, "") : words;
  }

  break(): void {
    this.lines.push("");
  }

  endBlock(): void {
    if (this.lines.at(-1) !== "") this.break();
  }

  text(): string {
    const lines = this.lines.map((line) => line.replaceAll("\u00a0", " "));
    // The separator of a signature ends with a space (RFC 3676 section 4.3).
    return lines
      .map((line) => (line === "-- " ? line : line.trimEnd()))
      .join("\n")
      .replace(/^\n+/u, "")
      .trimEnd();
  }
}

function link(element: Element): string {
  const text = element.textContent?.trim() ?? "";
  const href = element.getAttribute("href") ?? "";
  const isSaid =
    href === "" ||
    href.replace(/^(?:mailto:|https?:\/\/)|\/$/giu, "") === text.replace(/^https?:\/\/|\/$/giu, "");
  return isSaid || !/^(?:https?|mailto):/iu.test(href) ? "" : ` <${href}>`;
}

function walk(node: Node, lines: Lines, isPreformatted: boolean): void {
  for (const child of node.childNodes) {
    if (child.nodeType === 3) lines.add(child.nodeValue ?? "", isPreformatted);
    if (child.nodeType !== 1 || HIDDEN.has(child.nodeName)) continue;
    const element = child as HTMLElement;
    if (element.style.display === "none") continue;
    if (element.nodeName === "BR") {
      // The last break of a block only keeps it open.
      if (element.nextSibling || !BLOCKS.has(element.parentNode?.nodeName ?? "") || isAlone(element))
        lines.break();
      continue;
    }
    if (element.nodeName === "BLOCKQUOTE") {
      lines.endBlock();
      const inner = new Lines();
      walk(element, inner, isPreformatted);
      for (const line of inner.text().split("\n")) {
        lines.add(line === "" || line.startsWith(">") ? `>${line}` : `> ${line}`, true);
        lines.break();
      }
      continue;
    }
    if (element.nodeName === "TR" && !element.querySelector("table")) {
      lines.endBlock();
      lines.add(rowText(element), true);
      lines.endBlock();
      continue;
    }
    const isBlock = BLOCKS.has(element.nodeName);
    const followsBullet = opensItem(element);
    if (isBlock && !followsBullet) lines.endBlock();
    if (element.nodeName === "LI") lines.add(bullet(element), true);
    if (element.nodeName === "IMG")
      lines.add(element.getAttribute("alt") ? `[${element.getAttribute("alt")}]` : "", false);
    if (element.nodeName === "HR") lines.add("----", true);
    walk(element, lines, isPreformatted || element.nodeName === "PRE");
    if (element.nodeName === "TD" && element.nextElementSibling) lines.add(" ", false);
    if (element.nodeName === "A") lines.add(link(element), false);
    if (isBlock) lines.endBlock();
    if (element.nodeName === "P" && !followsBullet) lines.break();
  }
}

/** A row of data is one line, with tabs between its cells. */
function rowText(row: Element): string {
  const cells = [...row.children].map((cell) => htmlToText(cell).trimStart());
  return cells.join(cells.some((cell) => cell.includes("\n")) ? "\n" : "\t");
}

function isAlone(element: Element): boolean {
  return element.previousSibling === null && element.nextSibling === null;
}

/** Whether it is a paragraph at the start of a list item. */
function opensItem(element: Element): boolean {
  const isFirst = !element.previousElementSibling && !element.previousSibling?.nodeValue?.trim();
  return isFirst && element.matches("li > p, li > div");
}

function bullet(item: Element): string {
  const list = item.parentElement;
  if (list?.nodeName !== "OL") return "* ";
  return `${[...list.children].indexOf(item) + (list as HTMLOListElement).start}. `;
}

/** The text alternative of an HTML body. */
export function htmlToText(root: Node): string {
  const lines = new Lines();
  walk(root, lines, false);
  return lines.text().replace(/\n{3,}/gu, "\n\n");
}
