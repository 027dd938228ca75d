// An event's description as text with links. iCalendar calls it plain text, but Google and booking services write HTML
// into it, often followed by plain lines. Only the tags named here count, so `a < b` and `<ann@example.org>` stay.
import createPurifier from "dompurify";
import { links, type TextPiece } from "../mail/plainText";
import { visible } from "../text";

const BLOCKS = "blockquote|center|d[dlt]|div|h[1-6r]|li|[ou]l|p|pre|section|table|tr";
const OTHERS =
  "a|b|big|body|br|code|em|font|head|html|html-blob|i|img|meta|o:p|s|small|span|strike|strong|su[bp]|" +
  "tbody|t[dh]|tfoot|thead|u|wbr";
const TAG = new RegExp(String.raw`<(/?)(${BLOCKS}|${OTHERS})(\s[^<>]*|/)?>`, "gi");
const BLOCK = new RegExp(`^(?:${BLOCKS})$`);
const HIDDEN = /<!doctype[^<>]*>|<!--[^]*?(?:-->|$)|<(script|style|title)[\s>][^]*?(?:<\/\1>|$)/gi;
const HREF = /\shref\s*=\s*(?:"([^"]*)"|'([^']*)'|(\S+))/i;
const SCHEMES = ["http:", "https:", "mailto:", "tel:"];

/** Without the composer's hooks. */
const purifier = createPurifier(window);
const characters = new Map<string, string>();

/** The pieces are for text nodes, never for markup. */
export function piecesOf(description: string): TextPiece[] {
  const text = visible(description);
  if (!isHtml(text)) return links(text);

  return fromHtml(text.replace(HIDDEN, "")).flatMap(({ text, href }) =>
    href ? labelled(text, href) : links(text),
  );
}

/** For the editor: HTML becomes text in which each link has its address. Plain text stays as it is. */
export function editableText(description: string): string {
  if (!isHtml(description)) return description;

  const written = ({ text, href }: TextPiece) =>
    !href || href === links(text).at(0)?.href ? text : `${text} <${href}>`;
  return piecesOf(description).map(written).join("");
}

/** It has a line break, or an element that is opened and closed. `a <b and c> d` opens none. */
function isHtml(text: string): boolean {
  const opened = new Set<string>();
  for (const [, slash, tag, attributes = ""] of text.matchAll(TAG)) {
    const name = tag.toLowerCase();
    if (slash && opened.has(name)) return true;
    if (slash || !/^[\s/]*$|=/.test(attributes)) continue;
    if (name === "br") return true;
    opened.add(name);
  }
  return false;
}

function fromHtml(html: string): TextPiece[] {
  const writer = new Writer();
  /** For each open list, the number of its latest item; `null` for bullets. */
  const lists: (number | null)[] = [];
  let end = 0;

  for (const match of html.matchAll(TAG)) {
    const [whole, slash, tag, attributes = ""] = match;
    const name = tag.toLowerCase();
    writer.write(decoded(html.slice(end, match.index)));
    end = match.index + whole.length;

    if (name === "a") writer.href = slash ? undefined : targetOf(attributes);
    else if (name === "br") writer.breakLine();
    else if (name === "td" || name === "th") writer.write(slash ? " " : "");
    else if (BLOCK.test(name)) writer.endBlock(name === "p" && lists.length === 0 ? 2 : 1);

    if (name === "ul" || name === "ol") {
      if (slash) lists.pop();
      else lists.push(name === "ol" ? 0 : null);
    } else if (name === "li" && !slash) {
      const previous = lists.at(-1) ?? null;
      if (previous !== null) lists[lists.length - 1] = previous + 1;
      writer.marker = (lists.length > 1 ? "    " : "") + (previous === null ? "• " : `${previous + 1}. `);
    }
  }
  writer.write(decoded(html.slice(end)));
  return writer.pieces;
}

/** Collects text. Line breaks wait for the next word, so that none is at either end and few are in a row. */
class Writer {
  readonly pieces: TextPiece[] = [];
  href: string | undefined;
  /** Precedes the next word. */
  marker = "";
  #breaks = 0;

  breakLine(): void {
    this.#breaks += 1;
  }

  endBlock(breaks: number): void {
    this.#breaks = Math.max(this.#breaks, breaks);
  }

  write(text: string): void {
    const startsLine = this.#breaks > 0 || this.pieces.length === 0;
    const words = startsLine ? text.trimStart() : text;
    if (!words) return;

    if (startsLine) {
      const last = this.pieces.at(-1);
      if (last) last.text = last.text.trimEnd();
      this.#add("\n".repeat(last ? Math.min(this.#breaks, 2) : 0) + this.marker);
      this.#breaks = 0;
      this.marker = "";
    }
    this.#add(words, this.href);
  }

  #add(text: string, href?: string): void {
    const last = this.pieces.at(-1);
    if (last && last.href === href) last.text += text;
    else if (text) this.pieces.push({ text, href });
  }
}

function decoded(text: string): string {
  return text.replace(/&#?\w{1,32};/g, (entity) => {
    const character =
      characters.get(entity) ??
      purifier.sanitize(`<b>${entity}</b>`, { RETURN_DOM_FRAGMENT: true })?.textContent ??
      "";
    characters.set(entity, character);
    // An entity can name an override of the text direction.
    return character.trim() ? visible(character) : character;
  });
}

function targetOf(attributes: string): string | undefined {
  const url = URL.parse(decoded(HREF.exec(attributes)?.slice(1).join("") ?? ""));
  return url && SCHEMES.includes(url.protocol) ? url.href : undefined;
}

/** A link whose text names another host also shows the real one. */
function labelled(text: string, href: string): TextPiece[] {
  const { host } = new URL(href);
  const misleads = host && links(text).some((named) => named.href && new URL(named.href).host !== host);
  return [{ text, href }, ...(misleads ? [{ text: ` (${host})` }] : [])];
}
