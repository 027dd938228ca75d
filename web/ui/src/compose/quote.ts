// The original in a reply or forward, as HTML and as text.
import type { BodyPart, Email } from "../jmap/client";
import { emptyAlternative } from "../mail/alternatives";
import { charsetOf, filesOf, isText } from "../mail/parts";
import { authorOf } from "../mail/people";
import { formatAddress } from "./address";
import { markDirection } from "./direction";
import { inlineStyles } from "./inlineStyles";
import { toFragment, toMessageHtml } from "./sanitize";
import { escapeHtml, htmlToText, quoteText, textToHtml } from "./text";
import type { Address, Attachment, Quote, ReplyKind } from "./types";

/** Words around the quote, in the user's language. */
export interface QuoteWords {
  /** “On 3 May, Ann wrote:” */
  wrote: (name: string, date: string) => string;
  forwarded: string;
  from: string;
  to: string;
  cc: string;
  date: string;
  subject: string;
  /** A date with its time. */
  format: (date: string) => string;
}

const list = (addresses: Address[] | null) => (addresses ?? []).map(formatAddress).join(", ");

function heading(email: Email, kind: ReplyKind, words: QuoteWords): string[] {
  const date = words.format(Number.isNaN(Date.parse(email.sentAt ?? "")) ? email.receivedAt : email.sentAt!);
  const from = authorOf(email);
  if (kind !== "forward") return [words.wrote(from?.name || from?.email || "?", date)];
  const fields = [
    [words.from, list(email.from)],
    [words.to, list(email.to)],
    [words.cc, list(email.cc)],
    [words.date, date],
    [words.subject, email.subject ?? ""],
  ];
  return [
    words.forwarded,
    ...fields.filter(([, value]) => value).map(([name, value]) => `${name}: ${value}`),
  ];
}

function html(part: BodyPart, value: string): string {
  if (part.type === "text/html") return toMessageHtml(toFragment(inlineStyles(value)));
  return toMessageHtml(markDirection(toFragment(textToHtml(value))));
}

/** The original as HTML, made safe, and as text. */
export function both(email: Email): Quote {
  const value = (part: BodyPart) => email.bodyValues[part.partId ?? ""]?.value ?? "";
  const empty = emptyAlternative(email);
  // Pictures between the texts go along as files.
  const texts = (empty === "html" ? email.textBody : email.htmlBody).filter(isText);
  const body = texts.map((part) => html(part, value(part))).join("<hr>");
  const isPlain = empty !== "text" && email.textBody.every((part) => part.type !== "text/html");
  const text = isPlain
    ? email.textBody.map(value).filter(Boolean).join("\n\n")
    : htmlToText(toFragment(body));
  return { html: body, text };
}

export function quote(email: Email, kind: ReplyKind, words: QuoteWords): Quote {
  const lines = heading(email, kind, words);
  const original = both(email);
  const head = lines.map((line) => `<div>${escapeHtml(line)}</div>`).join("");
  if (kind === "forward") {
    return {
      html: `${head}<div><br></div>${original.html}`,
      text: `${lines.join("\n")}\n\n${original.text}`,
    };
  }
  return {
    html: `${head}<blockquote type="cite">${original.html}</blockquote>`,
    text: `${lines.join("\n")}\n${quoteText(original.text)}`,
  };
}

/** Content-IDs that are the same text in a header, in a URL and in HTML. */
const PLAIN_CID = /^[\w.@+=$-]{1,200}$/;

/** The files of an Email as attachments. Those that `html` shows have a Content-ID; an odd one is replaced, in the HTML too. */
export function attachmentsOf(email: Email, html: string): { html: string; attachments: Attachment[] } {
  const fragment = toFragment(html);
  let images = [...fragment.querySelectorAll<HTMLElement>("img[data-cid]")];
  const attachments = filesOf(email).map((part) => {
    const { blobId, name, type, size, cid } = part;
    const showing = type.startsWith("image/") ? images.filter((image) => image.dataset.cid === cid) : [];
    images = images.filter((image) => !showing.includes(image));
    const id = showing.length === 0 ? null : PLAIN_CID.test(cid!) ? cid : crypto.randomUUID();
    showing.forEach((image) => (image.dataset.cid = id!));
    return { blobId: blobId!, name: name ?? "", type, charset: charsetOf(part), size, cid: id };
  });
  return { html: toMessageHtml(fragment), attachments };
}
