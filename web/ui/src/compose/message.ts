// The Email object (RFC 8621 section 4.6) of a message that is saved or sent.
import type { Id } from "../jmap/client";
import { localDate } from "./date";
import { markDirection } from "./direction";
import { htmlToText, textToHtml } from "./text";
import { toFragment, toMessageHtml } from "./sanitize";
import type { Address, Content, Identity } from "./types";

/** Marks the quote in HTML, so that a draft that is opened again folds it. */
export const QUOTE_CLASS = "quoted-message";

/** What the server takes as the type of a file (RFC 2045 section 5.1). */
const MEDIA_TYPE = /^(?!multipart\/)[\w!#$&^.+-]{1,127}\/[\w!#$&^.+-]{1,127}$/i;

export function newMessageId(email: string): string {
  const domain = email.split("@")[1] || "localhost";
  return `${crypto.randomUUID()}@${/^[\x21-\x7e]+$/.test(domain) ? domain : "localhost"}`;
}

/** Text and HTML form; plain messages have no HTML. */
export function bodies(content: Content): { text: string; html: string | null } {
  const { body, quote, isRich } = content;
  if (!isRich) return { text: quote ? `${body.trimEnd()}\n\n${quote.text}` : body, html: null };
  const fragment = markDirection(toFragment(body));
  const own = htmlToText(fragment);
  const text = quote ? `${own}\n\n${quote.text}` : own;
  const quoted = quote ? `<div><br></div><div class="${QUOTE_CLASS}">${quote.html}</div>` : "";
  return { text, html: toMessageHtml(fragment) + quoted };
}

const orNothing = (addresses: Address[] | null) => (addresses?.length ? addresses : undefined);

/** The arguments of its creation in `mailbox`. Images that the text no longer shows are left out. `sendAt` dates it ahead. */
export function newEmail(
  content: Content,
  identity: Identity,
  messageId: string,
  mailbox: Id,
  sendAt: string | null = null,
): object {
  const { text, html } = bodies(content);
  const attachments = content.attachments
    .filter(({ cid }) => cid === null || html?.includes(`cid:${cid}`))
    .map(({ blobId, name, type, charset, cid }) => ({
      blobId,
      name: name || null,
      type: MEDIA_TYPE.test(type) ? type : "application/octet-stream",
      charset,
      disposition: cid === null ? "attachment" : "inline",
      ...(cid === null ? {} : { cid }),
    }));
  const fields = Object.entries(content.fields ?? {});
  const hasReplyTo = fields.some(([name]) => name.toLowerCase() === "reply-to");
  return {
    ...Object.fromEntries(fields.map(([name, values]) => [`header:${name}:asRaw:all`, values])),
    mailboxIds: { [mailbox]: true },
    keywords: { $draft: true, $seen: true },
    from: [{ name: identity.name || null, email: identity.email }],
    replyTo: hasReplyTo ? undefined : orNothing(identity.replyTo),
    to: orNothing(content.to),
    cc: orNothing(content.cc),
    bcc: orNothing(content.bcc),
    subject: content.subject.replace(/[\r\n]+/g, " "),
    messageId: [messageId],
    sentAt: localDate(new Date(sendAt ?? Date.now())),
    receivedAt: sendAt ?? undefined,
    inReplyTo: content.inReplyTo ?? undefined,
    references: content.references ?? undefined,
    textBody: [{ partId: "text", type: "text/plain" }],
    htmlBody: html === null ? undefined : [{ partId: "html", type: "text/html" }],
    attachments,
    bodyValues: { text: { value: text }, ...(html === null ? {} : { html: { value: html } }) },
  };
}

/** Takes the formatting away. Images in the text and in a forwarded message become files; those that a reply quotes go with its HTML. */
export function toPlain(content: Content): Content {
  const isForward = content.original?.keyword === "$forwarded";
  const html = content.body + (isForward ? (content.quote?.html ?? "") : "");
  const isShown = (cid: string | null) => cid !== null && html.includes(`cid:${cid}`);
  const attachments = content.attachments.map((each) => (isShown(each.cid) ? { ...each, cid: null } : each));
  const quote =
    isForward && content.quote
      ? { ...content.quote, html: withoutImages(content.quote.html) }
      : content.quote;
  return { ...content, isRich: false, body: htmlToText(toFragment(content.body)), attachments, quote };
}

function withoutImages(html: string): string {
  const fragment = toFragment(html);
  fragment.querySelectorAll("img[data-cid]").forEach((image) => image.remove());
  return toMessageHtml(fragment);
}

export function toRich(content: Content): Content {
  return { ...content, isRich: true, body: textToHtml(content.body) };
}
