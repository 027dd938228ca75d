// What sending does to the Email that a message was started from. The message is sent even if that fails.
import { jmap, JmapError, type Email, type Id } from "../jmap/client";
import { FORWARD_PREFIXES } from "../mail/subject";
import type { Content } from "./types";

type Threaded = Pick<Email, "inReplyTo" | "references" | "subject">;
type Mark = NonNullable<Content["original"]>;

/** Copies of one message, or replies to it, that are looked at. */
const FOUND_MAX = 50;
const THREADED = ["inReplyTo", "references", "subject"];

const inAccount = ({ shared }: Pick<Content, "shared">) => ({
  account: shared?.account ?? jmap.ownAccount,
  repeatable: true,
});

/** What a saved message answers or forwards, by its header. */
export function linkOf(email: Threaded): { messageId: string; keyword: Mark["keyword"] } | null {
  const isForward = FORWARD_PREFIXES.test(email.subject ?? "");
  const messageId = email.inReplyTo?.[0] ?? (isForward ? email.references?.at(-1) : undefined);
  return messageId ? { messageId, keyword: isForward ? "$forwarded" : "$answered" } : null;
}

async function find(filter: object, properties: string[], account: Id): Promise<Email[]> {
  const ids = { resultOf: "query", name: "Email/query", path: "/ids" };
  const [, [name, result]] = await jmap.batch(
    [
      ["Email/query", { filter, limit: FOUND_MAX }, "query"],
      ["Email/get", { "#ids": ids, properties }, "get"],
    ],
    { account },
  );
  if (name === "error") throw new JmapError(result.type);
  return result.list;
}

/** The filter matches substrings. */
async function withMessageId(messageId: string, account: Id): Promise<Email[]> {
  const found = await find({ header: ["Message-ID", messageId] }, ["messageId", "keywords"], account);
  return found.filter((email) => email.messageId?.[0] === messageId);
}

/** A draft that was opened again knows its original only by Message-ID. */
async function marksOf(content: Content): Promise<Mark[]> {
  if (content.original) return [content.original];
  const link = linkOf(content);
  if (!link) return [];
  const originals = await withMessageId(link.messageId, inAccount(content).account);
  return originals.map(({ id }) => ({ id, keyword: link.keyword }));
}

const update = (marks: Mark[], value: true | null) => ({
  update: Object.fromEntries(marks.map(({ id, keyword }) => [id, { [`keywords/${keyword}`]: value }])),
});

/** Returns the marks that are new. */
async function mark(content: Content): Promise<Mark[]> {
  const marks = await marksOf(content);
  if (marks.length === 0) return [];
  const [[, before]] = await jmap.batch(
    [
      ["Email/get", { ids: marks.map(({ id }) => id), properties: ["keywords"] }, "before"],
      ["Email/set", update(marks, true), "mark"],
    ],
    inAccount(content),
  );
  const had = ({ id, keyword }: Mark) =>
    (before.list as Email[]).some((e) => e.id === id && e.keywords[keyword]);
  return marks.filter((each) => !had(each));
}

async function unmark(marks: Mark[], content: Pick<Content, "shared">): Promise<void> {
  if (marks.length > 0) await jmap.call("Email/set", update(marks, null), [], inAccount(content));
}

/** Marks the original as answered or forwarded. Returns what takes a new mark back. */
export function markOriginal(content: Content): () => Promise<unknown> {
  const added = mark(content).catch(() => []);
  return async () => unmark(await added, content).catch(() => undefined);
}

/** After a scheduled message was taken back: its original loses the mark, unless `sent` has another answer to it. */
export async function unmarkOriginalOf(emailId: Id, sent: Id): Promise<void> {
  const { list } = await jmap.own.call<{ list: Email[] }>("Email/get", {
    ids: [emailId],
    properties: THREADED,
  });
  if (list[0]) await unmarkAnswered({ ...list[0], id: emailId }, sent);
}

/** A scheduled message was deleted, and is not sent; or it has come back from Trash, and is. */
export async function followDeletion(
  email: Threaded & { id: Id },
  isDeleted: boolean,
  sent: Id,
): Promise<void> {
  if (isDeleted) return unmarkAnswered(email, sent);
  const link = linkOf(email);
  if (!link) return;
  const originals = await withMessageId(link.messageId, jmap.ownAccount);
  const marks = originals.map(({ id }) => ({ id, keyword: link.keyword }));
  if (marks.length > 0) await jmap.call("Email/set", update(marks, true), [], inAccount({}));
}

async function unmarkAnswered(email: Threaded & { id: Id }, sent: Id): Promise<void> {
  const link = linkOf(email);
  if (!link) return;
  const { messageId, keyword } = link;
  const conditions = ["In-Reply-To", "References"].map((name) => ({ header: [name, messageId] }));
  const filter = { operator: "AND", conditions: [{ inMailbox: sent }, { operator: "OR", conditions }] };
  const others = (await find(filter, THREADED, jmap.ownAccount)).filter(({ id }) => id !== email.id);
  if (others.map(linkOf).some((other) => other?.messageId === messageId && other.keyword === keyword)) return;
  const marks = (await withMessageId(messageId, jmap.ownAccount)).map(({ id }) => ({ id, keyword }));
  await unmark(marks, {});
}

/** A draft that stayed in a shared folder would be sent again by a colleague. */
export async function removeSharedDraft(content: Content): Promise<void> {
  const draft = content.shared?.draft;
  if (draft)
    await jmap.call("Email/set", { destroy: [draft] }, [], inAccount(content)).catch(() => undefined);
}
