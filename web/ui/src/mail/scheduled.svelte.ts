// Which Emails wait on the server to be sent later. The server drops those that are deleted when their time comes.
import { jmap, type Email, type EmailSummary, type Id } from "../jmap/client";
import { mailboxes } from "./mailboxes.svelte";

export interface Scheduled {
  /** Of the EmailSubmission. */
  id: Id;
  emailId: Id;
  sendAt: string;
  envelope: {
    mailFrom: { parameters: Record<string, string | null> | null };
    rcptTo: { email: string }[];
  };
}

export interface Waiting extends Scheduled {
  email: Pick<EmailSummary, "id" | "mailboxIds" | "subject" | "preview"> &
    Pick<Email, "inReplyTo" | "references">;
}

/** A hold up to this long is the time for "Undo", and the message counts as sent. The server has the same limit. */
const UNDO_SECONDS_MAX = 60;

let byEmail = $state.raw<Map<Id, Waiting>>();

export const scheduledOf = (emailId: Id): Scheduled | undefined => byEmail?.get(emailId);

/** Those that will be sent, the next one first; `undefined` until they are read. */
export const waiting = (): Waiting[] | undefined =>
  byEmail && [...byEmail.values()].filter(({ email }) => !isInTrash(email));

export const isInTrash = ({ mailboxIds }: Pick<EmailSummary, "mailboxIds">): boolean =>
  Object.keys(mailboxIds).every((id) => id === mailboxes.byRole("trash")?.id);

function isScheduled({ envelope }: Scheduled): boolean {
  return Object.entries(envelope.mailFrom.parameters ?? {}).some(
    ([name, value]) =>
      /^HOLDUNTIL$/i.test(name) || (/^HOLDFOR$/i.test(name) && Number(value) > UNDO_SECONDS_MAX),
  );
}

/** The next one first. `destroyed` has the Emails that are gone while their submission waits. */
async function readScheduled(): Promise<{ found: Waiting[]; destroyed: Id[] }> {
  const properties = ["mailboxIds", "subject", "preview", "inReplyTo", "references"];
  const ids = { resultOf: "query", name: "EmailSubmission/query", path: "/ids" };
  const emailIds = { resultOf: "get", name: "EmailSubmission/get", path: "/list/*/emailId" };
  const [, [, { list = [] }], [, { list: emails = [], notFound = [] }]] = await jmap.batch([
    ["EmailSubmission/query", { filter: { undoStatus: "pending" } }, "query"],
    ["EmailSubmission/get", { "#ids": ids, properties: ["emailId", "sendAt", "envelope"] }, "get"],
    ["Email/get", { "#ids": emailIds, properties }, "emails"],
  ]);
  const byId = new Map((emails as Waiting["email"][]).map((email) => [email.id, email]));
  const found = (list as Scheduled[])
    .filter((each) => isScheduled(each) && byId.has(each.emailId))
    .map((each) => ({ ...each, email: byId.get(each.emailId)! }))
    .sort((one, other) => one.sendAt.localeCompare(other.sendAt));
  return { found, destroyed: notFound };
}

/** What a message answers loses its mark when the message is deleted, and gets it again when that is undone. */
function followDeletions(found: Waiting[], destroyed: Id[]): void {
  const sent = mailboxes.byRole("sent")?.id;
  for (const { emailId, email } of byEmail?.values() ?? []) {
    const now = found.find((each) => each.emailId === emailId)?.email;
    if (!sent || !(now || destroyed.includes(emailId))) continue;
    const isDeleted = !now || isInTrash(now);
    if (isDeleted === isInTrash(email)) continue;
    import("../compose/original")
      .then(({ followDeletion }) => followDeletion(email, isDeleted, sent))
      .catch(() => undefined);
  }
}

/** Keeps `scheduledOf` up to date until the returned function is called. */
export function followScheduled(): () => void {
  if (jmap.isShared) return () => undefined;
  let latest = 0;
  const refresh = async () => {
    const request = (latest += 1);
    // Without a connection the marks stay; the next one reports a change.
    const read = await readScheduled().catch(() => null);
    if (!read || request !== latest) return;
    followDeletions(read.found, read.destroyed);
    byEmail = new Map(read.found.map((each) => [each.emailId, each]));
  };
  void refresh();
  return jmap.onChange((changed) => {
    const mayHaveMoved = "Email" in changed && Boolean(byEmail?.size);
    if ("EmailSubmission" in changed || mayHaveMoved || changed.Email === "") void refresh();
  });
}
