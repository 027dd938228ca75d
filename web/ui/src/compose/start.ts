// The first content of a composer: a new message, an answer, a forward, a saved draft or a `mailto:` link.
import { jmap, type Email, type Id } from "../jmap/client";
import { withContent } from "../parts/content";
import { mediumDate, t } from "../text";
import type { Account } from "./account";
import { keptFields, withWritableAddresses, type EmailWithHeader } from "./header";
import { parseMailto } from "./mailto";
import { QUOTE_CLASS, toPlain } from "./message";
import { attachmentsOf, both, quote, type QuoteWords } from "./quote";
import { forwardSubject, identityFor, recipients, replySubject, threading, usableIds } from "./reply";
import { toFragment, toMessageHtml } from "./sanitize";
import { emptyBody } from "./signature";
import type { Spares } from "./spares";
import { htmlToText } from "./text";
import type { Attachment, Content, Quote, ReplyKind, Versions } from "./types";

export interface Intent {
  kind: "new" | ReplyKind | "attach" | "draft" | "template" | "editTemplate" | "mailto";
  email?: Id;
  /** The messages that are forwarded as attachments. */
  emails?: Id[];
  /** The message that a draft answers. */
  answered?: Id;
  /** The template is in the user's own account, whichever is shown. */
  isOwn?: boolean;
  href?: string;
}

export interface Start {
  content: Content;
  versions: Versions;
  /** Of the composer that had this content before. */
  spares?: Spares;
}

/** Characters of an original that are quoted; the whole one of a longer forward is attached. */
const QUOTE_BYTES_MAX = 500_000;
/** A message with more files is forwarded as one attachment. */
export const FILES_MAX = 100;
/** Text of a draft or template that the editor takes. */
const DRAFT_BYTES_MAX = 5_000_000;
const PROPERTIES = [
  ...[
    "id",
    "blobId",
    "size",
    "threadId",
    "mailboxIds",
    "keywords",
    "messageId",
    "inReplyTo",
    "references",
    "subject",
  ],
  ...["from", "sender", "replyTo", "to", "cc", "bcc", "sentAt", "receivedAt", "headers"],
  ...["textBody", "htmlBody", "attachments", "bodyValues"],
];

const noVersions = (): Versions => ({ emailId: null, messageIds: [] });

export async function start(intent: Intent, account: Account, isRich: boolean): Promise<Start> {
  if (intent.emails) return withAttached(intent.emails, account, isRich);
  if (intent.email && ["draft", "template", "editTemplate"].includes(intent.kind)) {
    const { content, versions } = fromDraft(await read(intent.email, DRAFT_BYTES_MAX, intent.isOwn), account);
    if (intent.answered) content.original = { id: intent.answered, keyword: "$answered" };
    if (intent.kind === "draft") return { content, versions };
    const template = intent.kind === "editTemplate" ? versions.emailId : null;
    return { content: { ...content, inReplyTo: null, references: null, template }, versions: noVersions() };
  }
  if (intent.email)
    return answer(await readOriginal(intent.email), intent.kind as ReplyKind, account, isRich);
  const link = parseMailto(intent.href ?? "");
  const identity = account.identities[0];
  const body = emptyBody(identity, isRich, link.body);
  const { to, cc, bcc, subject } = link;
  return {
    content: { ...blank(identity?.id ?? "", isRich), to, cc, bcc, subject, body },
    versions: noVersions(),
  };
}

function blank(identityId: Id, isRich: boolean): Content {
  return {
    ...{ identityId, to: [], cc: [], bcc: [], subject: "", isRich, body: "", quote: null },
    ...{ attachments: [], inReplyTo: null, references: null, original: null },
  };
}

async function read(id: Id, maxBodyValueBytes: number, isOwn = false): Promise<EmailWithHeader> {
  const fetch = { fetchTextBodyValues: true, fetchHTMLBodyValues: true, maxBodyValueBytes };
  const { list } = await (isOwn ? jmap.own : jmap).call<{ list: EmailWithHeader[] }>("Email/get", {
    ids: [id],
    properties: PROPERTIES,
    ...fetch,
  });
  if (!list[0]) throw new Error("the Email is gone");
  return withWritableAddresses(list[0]);
}

const readOriginal = async (id: Id) => withContent(await read(id, QUOTE_BYTES_MAX), QUOTE_BYTES_MAX);

function quoteWords(): QuoteWords {
  return {
    wrote: (name, date) => t("compose.wrote", { name, date }),
    forwarded: t("compose.forwarded"),
    from: t("compose.from"),
    to: t("compose.to"),
    cc: t("compose.cc"),
    date: t("compose.date"),
    subject: t("compose.subject"),
    format: mediumDate,
  };
}

function answer(email: Email, kind: ReplyKind, account: Account, isRich: boolean): Start {
  const identity = identityFor(email, account.identities);
  const quoted = quote(email, kind, quoteWords());
  const subject = kind === "forward" ? forwardSubject(email.subject) : replySubject(email.subject);
  const { html, attachments: all } = attachmentsOf(email, quoted.html);
  const isTooMany = all.length > FILES_MAX;
  // A reply takes only the images that its quote shows.
  const carried = all.filter(({ cid }) => cid !== null || (kind === "forward" && !isTooMany));
  const attachments = carried.slice(0, FILES_MAX);
  if (kind === "forward" && (isTooMany || isCut(email))) attachments.push(wholeMessage(email));
  const own = account.identities.map((each) => each.email);
  const content: Content = {
    ...blank(identity?.id ?? "", isRich),
    ...recipients(email, kind, own),
    ...threading(email, kind),
    subject,
    body: emptyBody(identity, isRich),
    quote: { ...quoted, html },
    attachments,
    original: { id: email.id, keyword: kind === "forward" ? "$forwarded" : "$answered" },
  };
  return { content: isRich ? content : { ...toPlain(content), body: content.body }, versions: noVersions() };
}

async function withAttached(ids: Id[], account: Account, isRich: boolean): Promise<Start> {
  const properties = ["blobId", "size", "subject", "from", "to", "cc", "bcc"];
  const { list } = await jmap.call<{ list: Email[] }>("Email/get", { ids, properties });
  if (list.length < new Set(ids).size) throw new Error("an Email is gone");
  const identity = identityFor(list[0], account.identities);
  const content: Content = {
    ...blank(identity?.id ?? "", isRich),
    subject: forwardSubject(list[0].subject),
    body: emptyBody(identity, isRich),
    attachments: list.map(wholeMessage),
    original: list.length === 1 ? { id: list[0].id, keyword: "$forwarded" } : null,
  };
  return { content, versions: noVersions() };
}

const isCut = (email: Email): boolean =>
  Object.values(email.bodyValues).some(({ isTruncated }) => isTruncated);

function wholeMessage(email: Email): Attachment {
  const name = `${
    (email.subject ?? "")
      .replace(/[^\p{L}\p{N} _-]+/gu, " ")
      .trim()
      .match(/^.{1,100}/u)?.[0] ?? "message"
  }.eml`;
  return { blobId: email.blobId, name, type: "message/rfc822", size: email.size, cid: null };
}

/** Takes the quote off the end of a saved text, so that it is folded again. */
export function splitQuote(html: string): { body: string; quote: Quote | null } {
  const fragment = toFragment(html);
  const last = fragment.lastElementChild;
  if (!last?.classList.contains(QUOTE_CLASS)) return { body: toMessageHtml(fragment), quote: null };
  last.remove();
  const gap = fragment.lastElementChild;
  if (gap && gap.textContent === "" && gap.childElementCount <= 1 && !gap.querySelector("img")) gap.remove();
  return { body: toMessageHtml(fragment), quote: { html: toMessageHtml(last), text: htmlToText(last) } };
}

function fromDraft(email: EmailWithHeader, account: Account): Start {
  const isRich = email.htmlBody.some((part) => part.type === "text/html");
  // Other programs write a text before and behind each picture.
  const whole = both(email);
  const { html, attachments } = attachmentsOf(email, isRich ? whole.html : "");
  const text = isRich ? splitQuote(html) : { body: whole.text, quote: null };
  const identity = identityFor({ ...email, to: email.from, cc: null, bcc: null }, account.identities);
  const { to, cc, bcc, subject, inReplyTo, references } = email;
  const content: Content = {
    ...blank(identity?.id ?? "", isRich),
    ...{
      to: to ?? [],
      cc: cc ?? [],
      bcc: bcc ?? [],
      subject: subject ?? "",
      inReplyTo: usableIds(inReplyTo),
      references: usableIds(references),
      fields: keptFields(email, identity),
      attachments,
      ...text,
    },
  };
  // What does not fit into the editor stays in the draft that has it.
  return { content, versions: { emailId: isCut(email) ? null : email.id, messageIds: [] } };
}
