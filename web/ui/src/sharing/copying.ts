// Copies and moves mail from the shown shared account to the user's own. An original goes only after its copy exists.
import { jmap, JmapError, type Id, type Mailbox, type SetResponse } from "../jmap/client";
import type { Places } from "../mail/edits";

/** The server stores each message anew, and a request should take seconds at most. */
const EMAILS_PER_COPY = 25;
const REPEATABLE = { repeatable: true };

export const ownFolders = async (): Promise<Mailbox[]> =>
  (await jmap.own.call<{ list: Mailbox[] }>("Mailbox/get", { ids: null })).list;

interface Options {
  /** Moves the mail out of this folder, or with `null` out of all. */
  leaves?: Id | null;
  progress?: (done: number) => void;
}

/** Throws at the first refusal; what was copied or moved before stays so. */
export async function copyHome(emails: Places[], folder: Id, { leaves, progress }: Options): Promise<void> {
  for (let start = 0; start < emails.length; start += EMAILS_PER_COPY) {
    const part = emails.slice(start, start + EMAILS_PER_COPY);
    await copy(part, folder);
    if (leaves !== undefined) await remove(part, leaves);
    progress?.(start + part.length);
  }
}

async function copy(emails: Places[], folder: Id): Promise<void> {
  const create = Object.fromEntries(emails.map(({ id }) => [id, { id, mailboxIds: { [folder]: true } }]));
  const args = { fromAccountId: jmap.account, create };
  const { notCreated } = await jmap.own.call<SetResponse>("Email/copy", args, [], REPEATABLE);
  throwFirst(notCreated, "alreadyExists");
  if (!notCreated) return;
  // The same bytes have the same id in every account.
  const update = Object.fromEntries(
    Object.keys(notCreated).map((id) => [id, { [`mailboxIds/${folder}`]: true }]),
  );
  throwFirst((await jmap.own.call<SetResponse>("Email/set", { update }, [], REPEATABLE)).notUpdated);
}

async function remove(emails: Places[], folder: Id | null): Promise<void> {
  const staying = emails.filter(
    ({ mailboxIds }) => folder && Object.keys(mailboxIds).some((id) => id !== folder),
  );
  const update = Object.fromEntries(staying.map(({ id }) => [id, { [`mailboxIds/${folder}`]: null }]));
  const destroy = emails.filter((email) => !staying.includes(email)).map(({ id }) => id);
  const set = await jmap.call<SetResponse>("Email/set", { update, destroy }, [], REPEATABLE);
  throwFirst({ ...set.notUpdated, ...set.notDestroyed }, "notFound");
}

function throwFirst(errors: SetResponse["notUpdated"], harmless?: string): void {
  const error = Object.values(errors ?? {}).find(({ type }) => type !== harmless);
  if (error) throw new JmapError(error.type, error.description ?? "");
}
