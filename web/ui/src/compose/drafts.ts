// Saves drafts on the server. A version is a new Email that replaces the one before, in one request, and only if it was created.
//
// A composer destroys no Email but its own versions, and these only in Drafts. It knows the last one by its id, which follows from
// its bytes, and one whose response was lost by Message-ID and content: IMAP clients keep the Message-ID when they change a draft.
import { JmapError, type Email, type Id, type Invocation, type SetResponse } from "../jmap/client";
import { newBlobs, readAttachments, withBlobs } from "./blobs";
import { fingerprint, FINGERPRINTED, type Fingerprinted } from "./fingerprint";
import { newEmail, newMessageId } from "./message";
import type { Content, Identity, Versions } from "./types";

export interface Requests {
  batch(calls: Invocation<object>[], options?: { repeatable?: boolean }): Promise<Invocation[]>;
}

export interface Saved {
  versions: Versions;
  /** The version before was gone: somebody else has changed, sent or deleted the draft. */
  isChangedElsewhere: boolean;
  /** The new blob ids of attachments by the ones before. */
  blobs: Map<Id, Id>;
}

/** Versions without a response that are still looked for. */
const MESSAGE_IDS_MAX = 10;

function response(responses: Invocation[], id: string): any {
  const found = responses.filter(([, , call]) => call === id);
  const failed = found.find(([name]) => name === "error");
  if (failed) throw new JmapError(failed[1].type, failed[1].description);
  return found[0]?.[1];
}

function find(messageIds: string[], mailbox: Id, call: string): Invocation<object> {
  const conditions = messageIds.map((id) => ({ header: ["Message-ID", id] }));
  const filter = { operator: "AND", conditions: [{ inMailbox: mailbox }, { operator: "OR", conditions }] };
  return ["Email/query", { filter, sort: [{ property: "receivedAt", isAscending: false }] }, call];
}

interface Own {
  /** The last version that is known to be saved; `null` when it has left Drafts. */
  last: Id | null;
  /** Versions whose responses were lost, and copies that a repeated request has made; the newest first. */
  others: Email[];
}

async function ownVersions(requests: Requests, versions: Versions, mailbox: Id): Promise<Own> {
  const { emailId, messageIds, fingerprints = {} } = versions;
  if (emailId === null && messageIds.length === 0) return { last: null, others: [] };
  const responses = await requests.batch([
    ["Email/get", { ids: emailId === null ? [] : [emailId], properties: ["mailboxIds"] }, "last"],
    ...(messageIds.length > 0 ? [find(messageIds, mailbox, "find")] : []),
  ]);
  const last = response(responses, "last").list[0]?.mailboxIds[mailbox] ? emailId : null;
  const ids = (response(responses, "find")?.ids ?? []).filter((id: Id) => id !== emailId);
  if (ids.length === 0) return { last, others: [] };
  const get = { ids, properties: [...FINGERPRINTED, "messageId"], fetchAllBodyValues: true };
  const list: Email[] = response(await requests.batch([["Email/get", get, "others"]]), "others").list;
  const isOwn = (email: Email) => fingerprints[email.messageId?.[0] ?? ""] === fingerprint(email);
  return { last, others: list.filter(isOwn) };
}

const idsOf = ({ last, others }: Own): Id[] => [
  ...(last === null ? [] : [last]),
  ...others.map(({ id }) => id),
];

/** Calls that destroy Emails if the call "save" has created the draft: otherwise the references do not resolve. */
function destroyIfSaved(ids: Id[]): Invocation<object>[] {
  const created = { resultOf: "save", name: "Email/set", path: "/created/draft/id" };
  return [
    ["Core/echo", { "#created": created, ids }, "saved"],
    ["Email/set", { "#destroy": { resultOf: "saved", name: "Core/echo", path: "/ids" } }, "replace"],
  ];
}

/**
 * Saves `content` in place of `versions`, which gets the new Message-ID before the request leaves. Throws when it is not
 * certain that the draft is saved; then it can be saved again.
 */
export async function saveDraft(
  requests: Requests,
  content: Content,
  identity: Identity,
  versions: Versions,
  mailbox: Id,
  sendAt: string | null = null,
): Promise<Saved> {
  const own = await ownVersions(requests, versions, mailbox);
  // A request whose response was lost has destroyed the version that the blob ids are of.
  const current =
    own.last === null && own.others[0] ? newBlobs(content.attachments, own.others[0].attachments) : null;
  const attachments = withBlobs(content.attachments, current ?? new Map());
  const messageId = newMessageId(identity.email);
  const draft = newEmail({ ...content, attachments }, identity, messageId, mailbox, sendAt);
  const fingerprints = { [messageId]: fingerprint(draft as Fingerprinted) };
  versions.messageIds = [messageId, ...versions.messageIds].slice(0, MESSAGE_IDS_MAX);
  const known = Object.entries({ ...versions.fingerprints, ...fingerprints });
  versions.fingerprints = Object.fromEntries(known.filter(([id]) => versions.messageIds.includes(id)));
  const before = idsOf(own);
  const responses = await requests.batch([
    ["Email/set", { create: { draft } }, "save"],
    ...(before.length > 0 ? destroyIfSaved(before) : []),
    ...(attachments.length > 0 ? [find([messageId], mailbox, "new"), readAttachments("new", "blobs")] : []),
  ]);
  const set: SetResponse = response(responses, "save");
  const created = set.created?.draft;
  if (!created) {
    const error = set.notCreated?.draft;
    throw new JmapError(error?.type ?? "serverFail", error?.description ?? "");
  }
  const destroyed: Id[] = response(responses, "replace")?.destroyed ?? [];
  const [email] = attachments.length > 0 ? response(responses, "blobs").list : [];
  const saved = email ? newBlobs(attachments, email.attachments) : new Map<Id, Id>();
  const blobs = content.attachments.map(({ blobId }): [Id, Id] => {
    const now = current?.get(blobId) ?? blobId;
    return [blobId, saved.get(now) ?? now];
  });
  return {
    versions: { emailId: created.id, messageIds: [messageId], fingerprints },
    isChangedElsewhere: versions.emailId !== null && destroyed.length === 0,
    blobs: new Map(blobs),
  };
}

async function destroy(requests: Requests, ids: Id[]): Promise<void> {
  if (ids.length === 0) return;
  response(
    await requests.batch([["Email/set", { destroy: ids }, "destroy"]], { repeatable: true }),
    "destroy",
  );
}

/**
 * Deletes copies of the last version. Browsers repeat a request whose connection breaks before the response begins, also one that
 * creates something, and the node may have carried it out.
 */
export async function removeCopies(requests: Requests, versions: Versions, mailbox: Id): Promise<void> {
  const { last, others } = await ownVersions(requests, versions, mailbox);
  const get: Invocation<object> = ["Email/get", { ids: [versions.emailId], properties: ["id"] }, "sent"];
  const exists = async () => response(await requests.batch([get]), "sent").list.length > 0;
  // An IMAP client may have stored the same text again, and that is then the only one.
  if (others.length > 0 && (last !== null || (await exists())))
    await destroy(requests, idsOf({ last: null, others }));
}

/** Deletes all versions. */
export async function discardDraft(requests: Requests, versions: Versions, mailbox: Id): Promise<void> {
  await destroy(requests, idsOf(await ownVersions(requests, versions, mailbox)));
}
