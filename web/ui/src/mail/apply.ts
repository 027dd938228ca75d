// Carries out edits: shown at once, sent in parts, taken back when the server refuses.
import { jmap, JmapError, type EmailSummary, type Id, type SetResponse } from "../jmap/client";
import { emails } from "./emails.svelte";
import { patchOf, type Edit, type Member, type Places } from "./edits";
import { holdSync } from "./sync.svelte";

/** The least `maxObjectsInSet` of a node. */
const EMAILS_PER_SET = 250;
const EMAILS_PER_QUERY = 1000;
const PLACES = ["id", "threadId", "mailboxIds", "keywords"];

export type Progress = (done: number) => void;

/** Resolves to the number of Emails that were left alone, because they have been moved again. */
export type Undo = () => Promise<number>;

/** Applies `edit` and returns the function that undoes it. Throws when some Emails could not be changed. */
export async function applyEdit(targets: Places[], edit: Edit, progress?: Progress): Promise<Undo> {
  const changes = targets
    .map((before) => ({ before, after: edit(before) }))
    .filter(({ after }) => after !== null);
  for (const { before, after } of changes) emails.patch(before.id, after!);
  const restore = () => changes.forEach(({ before }) => emails.patch(before.id, placesOf(before)));
  const patches = changes.map(({ before, after }) => [before.id, patchOf(before, after)] as const);
  try {
    await holdSync(update(patches, progress));
  } catch (error) {
    restore();
    throw error;
  }
  return () =>
    holdSync(undo(changes.map(({ before, after }) => ({ before, after: { ...before, ...after } }))));
}

async function undo(changes: { before: Places; after: Places }[]): Promise<number> {
  const moved = changes.filter(({ before, after }) => before.mailboxIds !== after.mailboxIds);
  const found = await getAll<Member>(
    "Email",
    moved.map(({ before }) => before.id),
    PLACES,
  );
  const folders = new Map(found.map((email) => [email.id, email.mailboxIds]));
  // Putting back an Email that has left its new folder would leave it in two.
  const undone = changes.filter(({ before, after }) =>
    Object.keys(after.mailboxIds).every((id) => before.mailboxIds[id] || folders.get(before.id)?.[id]),
  );
  for (const { before } of undone) emails.patch(before.id, placesOf(before));
  await update(undone.map(({ before, after }) => [before.id, patchOf(after, placesOf(before))] as const));
  return changes.length - undone.length;
}

async function getAll<T>(type: string, all: Id[], properties?: string[]): Promise<T[]> {
  const found: T[] = [];
  for (let start = 0; start < all.length; start += EMAILS_PER_QUERY) {
    const ids = all.slice(start, start + EMAILS_PER_QUERY);
    found.push(...(await jmap.call<{ list: T[] }>(`${type}/get`, { ids, properties })).list);
  }
  return found;
}

/** The other Emails of the conversations to which `found` belong. */
export async function restOfThreads(found: Member[]): Promise<Member[]> {
  const known = new Set(found.map(({ id }) => id));
  const threads = await getAll<{ emailIds: Id[] }>("Thread", [
    ...new Set(found.map(({ threadId }) => threadId)),
  ]);
  return getAll(
    "Email",
    threads.flatMap(({ emailIds }) => emailIds.filter((id) => !known.has(id))),
    PLACES,
  );
}

const placesOf = ({ mailboxIds, keywords, snoozed }: Places) => ({ mailboxIds, keywords, snoozed });

async function update(patches: (readonly [Id, object])[], progress?: Progress): Promise<void> {
  for (let start = 0; start < patches.length; start += EMAILS_PER_SET) {
    const part = Object.fromEntries(patches.slice(start, start + EMAILS_PER_SET));
    const result = await jmap.call<SetResponse>("Email/set", { update: part }, undefined, {
      repeatable: true,
    });
    throwFirst(result.notUpdated);
    progress?.(Math.min(start + EMAILS_PER_SET, patches.length));
  }
}

/** Deletes Emails for good. */
export async function destroyEmails(ids: Id[], progress?: Progress): Promise<void> {
  for (let start = 0; start < ids.length; start += EMAILS_PER_SET) {
    const destroy = ids.slice(start, start + EMAILS_PER_SET);
    const result = await holdSync(
      jmap.call<SetResponse>("Email/set", { destroy }, undefined, { repeatable: true }),
    );
    throwFirst(result.notDestroyed);
    progress?.(Math.min(start + EMAILS_PER_SET, ids.length));
  }
}

/** Emails that are gone meanwhile are no failure. */
function throwFirst(errors: SetResponse["notUpdated"]): void {
  const error = Object.values(errors ?? {}).find(({ type }) => type !== "notFound");
  if (error) throw new JmapError(error.type, error.description ?? "");
}

/** All Emails that a filter finds, with what edits need of them. */
export async function findAll(filter: object): Promise<Member[]> {
  const found: Member[] = [];
  const sort = [{ property: "receivedAt", isAscending: false }];
  for (let total = 1; found.length < total;) {
    const query = { filter, sort, position: found.length, limit: EMAILS_PER_QUERY, calculateTotal: true };
    const ids = { resultOf: "query", name: "Email/query", path: "/ids" };
    const responses = await jmap.batch([
      ["Email/query", query, "query"],
      ["Email/get", { "#ids": ids, properties: PLACES }, "get"],
    ]);
    for (const [name, result] of responses)
      if (name === "error") throw new JmapError(result.type, result.description);
    const list = responses[1][1].list as EmailSummary[];
    if (list.length === 0) break;
    found.push(...list);
    total = responses[0][1].total;
  }
  return found;
}
