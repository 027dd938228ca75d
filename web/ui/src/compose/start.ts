// The first content of a composer: a new message, an answer, a forward, a saved draft or a `mailto:` link.
import { jmap, type Email, type Id } from "../jmap/client";
import type { OwnAddress } from "../mail/ownAddresses.svelte";
import { withContent } from "../parts/content";
import { mediumDate, t } from "../text";
import { showToast } from "../ui/toasts.svelte";
import type { Account } from "./account";
import { addressing, behindMask, isAnyMask, isForeign, type Me, type Original } from "./addressing";
import { keptFields, withWritableAddresses, type EmailWithHeader } from "./header";
import { parseMailto } from "./mailto";
import { QUOTE_CLASS, toPlain } from "./message";
import { attachmentsOf, both, quote, type QuoteWords } from "./quote";
import { forwardSubject, replySubject, threading, usableIds } from "./reply";
import { toFragment, toMessageHtml } from "./sanitize";
import { getOriginals, identityOf, meIn, senderFor, senderNamed, type Sender } from "./sender";
import { t as senderText } from "./senderText";
import { emptyBody } from "./signature";
import type { Spares } from "./spares";
import { htmlToText } from "./text";
import type { Attachment, Content, Quote, ReplyKind, Versions } from "./types";

export interface Intent {
  kind: "new" | ReplyKind | "attach" | "draft" | "asNew" | "template" | "editTemplate" | "mailto";
  email?: Id;
  /** The messages that are forwarded as attachments. */
  emails?: Id[];
  /** The message that a draft answers. */
  answered?: Id;
  /** The template is in the user's own account, whichever is shown. */
  isOwn?: boolean;
  href?: string;
  /** The sender of a new message. */
  from?: string;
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
  ...["sentAt", "receivedAt", "headers"],
  ...["textBody", "htmlBody", "attachments", "bodyValues"],
];

const noVersions = (): Versions => ({ emailId: null, messageIds: [] });

export async function start(intent: Intent, account: Account, isRich: boolean): Promise<Start> {
  const { identities } = account;
  if (intent.emails) return withAttached(intent.emails, account, isRich);
  if (intent.email && intent.kind === "asNew")
    return asNew(await read(intent.email, DRAFT_BYTES_MAX), account);
  if (intent.email && ["draft", "template", "editTemplate"].includes(intent.kind)) {
    const draft = await read(intent.email, DRAFT_BYTES_MAX, intent.isOwn);
    const author = draft.from?.[0]?.email;
    const sender = (author && (await senderNamed(author, identities))) || { identityId: identities[0].id };
    const { content, versions } = fromDraft(draft, sender, account);
    if (intent.answered) content.original = { id: intent.answered, keyword: "$answered" };
    if (intent.kind === "draft") return { content, versions };
    const template = intent.kind === "editTemplate" ? versions.emailId : null;
    return { content: { ...content, inReplyTo: null, references: null, template }, versions: noVersions() };
  }
  if (intent.email) {
    const email = await readOriginal(intent.email);
    return answer(email, intent.kind as ReplyKind, account, await meIn([email], identities), isRich);
  }
  const link = parseMailto(intent.href ?? "");
  const sender = intent.from ? await senderNamed(intent.from, identities) : { identityId: identities[0].id };
  if (!sender) throw new Error("the address may not send");
  const body = emptyBody(identityOf(sender, identities), isRich, link.body);
  const { to, cc, bcc, subject } = link;
  return { content: { ...blank(sender, isRich), to, cc, bcc, subject, body }, versions: noVersions() };
}

/** Somebody else's mask stays the sender, so that only the user's own choice sends from a real address. */
function preselect(from: OwnAddress, { identities }: Account): Sender {
  if (isForeign(from))
    showToast(senderText("sender.foreignMask"), { kind: "error", key: "sender", seconds: 20 });
  return senderFor(from, identities);
}

function blank(sender: Sender, isRich: boolean): Content {
  return {
    ...{ ...sender, to: [], cc: [], bcc: [], subject: "", isRich, body: "", quote: null },
    ...{ attachments: [], inReplyTo: null, references: null, original: null },
  };
}

async function read(id: Id, maxBodyValueBytes: number, isOwn = false): Promise<EmailWithHeader & Original> {
  const fetch = { fetchTextBodyValues: true, fetchHTMLBodyValues: true, maxBodyValueBytes };
  const args = { ids: [id], properties: PROPERTIES, ...fetch };
  const [email] = await getOriginals<EmailWithHeader>(args, isOwn ? jmap.own : jmap);
  if (!email) throw new Error("the Email is gone");
  return withWritableAddresses(email);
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

function answer(email: Email & Original, kind: ReplyKind, account: Account, me: Me, isRich: boolean): Start {
  const { from, to, cc } = addressing(email, kind, me);
  const sender = preselect(from, account);
  const quoted = quote(isAnyMask(from) ? behindMask(email, from.email, me) : email, kind, quoteWords());
  const subject = kind === "forward" ? forwardSubject(email.subject) : replySubject(email.subject);
  const { html, attachments: all } = attachmentsOf(email, quoted.html);
  const isTooMany = all.length > FILES_MAX;
  // A reply takes only the images that its quote shows.
  const carried = all.filter(({ cid }) => cid !== null || (kind === "forward" && !isTooMany));
  const attachments = carried.slice(0, FILES_MAX);
  if (kind === "forward" && (isTooMany || isCut(email))) attachments.push(wholeMessage(email));
  const content: Content = {
    ...blank(sender, isRich),
    ...threading(email, kind),
    to,
    cc,
    subject,
    body: emptyBody(identityOf(sender, account.identities), isRich),
    quote: { ...quoted, html },
    attachments,
    original: { id: email.id, keyword: kind === "forward" ? "$forwarded" : "$answered" },
  };
  return { content: isRich ? content : { ...toPlain(content), body: content.body }, versions: noVersions() };
}

async function withAttached(ids: Id[], account: Account, isRich: boolean): Promise<Start> {
  const list = await getOriginals<Email>({ ids, properties: ["blobId", "size", "subject"] });
  if (list.length < new Set(ids).size) throw new Error("an Email is gone");
  const me = await meIn(list, account.identities);
  const senders = list.map((email) => addressing(email, "forward", me).from);
  const sender = preselect(senders.find(isAnyMask) ?? senders[0], account);
  const content: Content = {
    ...blank(sender, isRich),
    subject: forwardSubject(list[0].subject),
    body: emptyBody(identityOf(sender, account.identities), isRich),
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

/** The same recipients, text and files, outside the conversation. The other header fields may be somebody else's. */
async function asNew(email: EmailWithHeader & Original, account: Account): Promise<Start> {
  const { from } = addressing(email, "forward", await meIn([email], account.identities));
  const { content } = fromDraft(email, preselect(from, account), account);
  if (isCut(email)) content.attachments.push(wholeMessage(email));
  return { content: { ...content, fields: {}, inReplyTo: null, references: null }, versions: noVersions() };
}

function fromDraft(email: EmailWithHeader, sender: Sender, account: Account): Start {
  const isRich = email.htmlBody.some((part) => part.type === "text/html");
  // Other programs write a text before and behind each picture.
  const whole = both(email);
  const { html, attachments } = attachmentsOf(email, isRich ? whole.html : "");
  const text = isRich ? splitQuote(html) : { body: whole.text, quote: null };
  const identity = identityOf(sender, account.identities);
  const { to, cc, bcc, subject, inReplyTo, references } = email;
  const content: Content = {
    ...blank(sender, isRich),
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
