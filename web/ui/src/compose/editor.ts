// Squire with what the page's Content-Security-Policy and our treatment of images ask for.
import Squire from "squire-rte";
import { pastedHtml } from "./clipboard";
import { isOnBackground } from "./pastedStyles";
import { toFragment, toTrustedHistory, type ImageSource } from "./sanitize";
import { cellAround, endsWithTable, insertInCell, keepLineOpen } from "./tables";
import { keepSpaces } from "./text";

export class Editor extends Squire {
  constructor(root: HTMLElement, images: ImageSource) {
    super(root, { sanitizeToDOMFragment: (html) => toFragment(html, images) });
    // Squire's handler reads the clipboard asynchronously, so that the next key can overtake the paste.
    // It also takes HTML with a picture of it for an image, and inserts nothing.
    this.removeEventListener("paste");
    this.addEventListener("paste", (event: Event) => {
      event.preventDefault();
      const { clipboardData } = event as ClipboardEvent;
      if (clipboardData) this.paste(clipboardData);
    });
  }

  /** Shift prefers plain text. An address that is pasted over selected words links them. */
  private paste(data: DataTransfer): void {
    const html = data.getData("text/html");
    const text = data.getData("text/plain") || data.getData("text/uri-list");
    const selected = this.getSelection().toString().trim();
    const isOverWords = selected !== "" && !this.isAddress(selected);
    if (html && !(this._isShiftDown && text)) this.insertHTML(html, true);
    else if (isOverWords && this.isAddress(text)) this.linkSelection(text);
    else if (text) this.insertPlainText(this.hasFormat("PRE") ? text : keepSpaces(text), true);
  }

  private isAddress(text: string): boolean {
    return this.linkRegExp.exec(text)?.[0] === text;
  }

  /** Leaves the cursor after the link. */
  private linkSelection(url: string): void {
    const cursor = this.makeLink(/^ftps?:/i.test(url) ? url : withScheme(url)).getSelection();
    cursor.collapse(false);
    this.setSelection(cursor);
  }

  /** Squire records no undo step for an image. */
  override insertImage(src: string, attributes: Record<string, string>): HTMLImageElement {
    this.saveUndoState();
    return super.insertImage(src, attributes);
  }

  override insertHTML(html: string, isPaste?: boolean): this {
    let cursor: Range | undefined;
    const place = (event: Event) => {
      const { fragment } = (event as CustomEvent<{ fragment: DocumentFragment }>).detail;
      if (cellAround(this.getSelection())) {
        event.preventDefault();
        cursor = this.getSelection().cloneRange();
        insertInCell(cursor, fragment);
      } else if (endsWithTable(fragment)) fragment.append(this.createDefaultBlock());
    };
    // It must be the last listener, since the others change the fragment.
    this.addEventListener("willPaste", place);
    const isOntoBackground = isOnBackground(this.getSelection().startContainer, this.getRoot());
    super.insertHTML(isPaste ? pastedHtml(html, isOntoBackground) : html, isPaste);
    this.removeEventListener("willPaste", place);
    if (cursor) this.setSelection(cursor);
    return this;
  }

  override splitBlock(lineBreakOnly: boolean, range?: Range): this {
    super.splitBlock(lineBreakOnly, range);
    const cursor = this.getSelection();
    const cell = cellAround(cursor);
    if (cell) {
      keepLineOpen(cursor, cell);
      this.setSelection(cursor);
    }
    return this;
  }

  /** Undo and redo set markup, which Trusted Types only allow from a sanitiser. */
  override _setRawHTML(html: string): this {
    super._setRawHTML(toTrustedHistory(html));
    return this;
  }

  toggle(format: "bold" | "italic" | "underline"): void {
    const tag = { bold: "B", italic: "I", underline: "U" }[format];
    const remove = { bold: "removeBold", italic: "removeItalic", underline: "removeUnderline" } as const;
    this.hasFormat(tag) ? this[remove[format]]() : this[format]();
    this.focus();
  }

  toggleList(kind: "UL" | "OL"): void {
    if (this.hasFormat(kind)) this.removeList();
    else if (kind === "UL") this.makeUnorderedList();
    else this.makeOrderedList();
    this.focus();
  }

  toggleQuote(): void {
    if (this.hasFormat("BLOCKQUOTE")) this.decreaseQuoteLevel();
    else this.increaseQuoteLevel();
    this.focus();
  }

  /** The address of the link at the cursor. */
  link(): string {
    const { startContainer } = this.getSelection();
    const element = startContainer instanceof Element ? startContainer : startContainer.parentElement;
    return element?.closest("a")?.getAttribute("href") ?? "";
  }

  setLink(url: string): void {
    if (url === "") this.removeLink();
    else this.makeLink(withScheme(url));
    this.focus();
  }
}

/** `example.org` → `https://example.org`, `ann@example.org` → `mailto:ann@example.org`; other schemes become text of a web address. */
export function withScheme(url: string): string {
  if (/^(?:https?|mailto|tel):/i.test(url)) return url;
  if (/^[^\s/:@]+@[^\s/:@]+$/.test(url)) return `mailto:${url}`;
  return `https://${url.replace(/^[a-z][a-z\d+.-]*:(?!\d)\/*/i, "")}`;
}
