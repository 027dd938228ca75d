// The first content of a composer: a new message, an answer, a forward, a saved draft or a `mailto:` link.
import { jmap, type Email, type Id } from "../jmap/client";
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
  kind: "new" | "reply" | "replyAll" | "forward" | "draft" | "mailto";
  email?: Id;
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
const FILES_MAX = 100;
const PROPERTIES = [
  ...[
    "id",
    "blobId",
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
  if (intent.email && intent.kind === "draft") return fromDraft(await read(intent.email, 5_000_000), account);
  if (intent.email)
    return answer(await read(intent.email, QUOTE_BYTES_MAX), intent.kind as ReplyKind, account, isRich);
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

async function read(id: Id, maxBodyValueBytes: number): Promise<EmailWithHeader> {
  const fetch = { fetchTextBodyValues: true, fetchHTMLBodyValues: true, maxBodyValueBytes };
  const { list } = await jmap.call<{ list: EmailWithHeader[] }>("Email/get", {
    ids: [id],
    properties: PROPERTIES,
    ...fetch,
  });
  if (!list[0]) throw new Error("the Email is gone");
  return withWritableAddresses(list[0]);
}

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

const isCut = (email: Email): boolean =>
  Object.values(email.bodyValues).some(({ isTruncated }) => isTruncated);

function wholeMessage(email: Email): Attachment {
  const name = `${
    (email.subject ?? "")
      .replace(/[^\p{L}\p{N} _-]+/gu, " ")
      .trim()
      .match(/^.{1,100}/u)?.[0] ?? "message"
  }.eml`;
  return { blobId: email.blobId, name, type: "message/rfc822", size: 0, cid: null };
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
