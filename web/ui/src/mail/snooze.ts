// Snoozed mail waits in a folder of its own until the server brings it back to the inbox.
import { jmap, JmapError, type Id, type SetResponse } from "../jmap/client";
import { mediumDate } from "../text";
import { act, attempt } from "./actions";
import { keeping, move, withSnoozed } from "./edits";
import { mailboxes, mailboxName } from "./mailboxes.svelte";
import { view } from "./view.svelte";

/** The name by which the server knows the folder. */
const FOLDER = "Snoozed";

/** `rows`: ids of other rows than the selected ones, for mail that was dragged. */
export function snooze(until: Date, rows?: Id[]): Promise<void> {
  return attempt(async () => {
    const folder = mailboxes.byRole("snoozed")?.id ?? (await createFolder());
    const time = until.toISOString().replace(/\.\d+Z$/, "Z");
    // Mail returns to the inbox, so Sent and Drafts would never get it back.
    const own = ["sent", "drafts"].flatMap((role) => mailboxes.byRole(role)?.id ?? []);
    const edit = withSnoozed(
      keeping(move(folder, view.scope, {}, view.keptFolders), own),
      { until: time },
      folder,
    );
    const values = { date: mediumDate(time) };
    const to = view.scope && own.includes(view.scope) ? undefined : folder;
    await act({ edit, done: "done.snoozed", values, to }, rows);
  });
}

/** Brings mail back now. */
export async function unsnooze(): Promise<void> {
  const inbox = mailboxes.byRole("inbox")!;
  const edit = withSnoozed(move(inbox.id, view.mailboxId), null, inbox.id);
  await act({ edit, done: "done.moved", values: { folder: mailboxName(inbox) }, to: inbox.id });
}

async function createFolder(): Promise<Id> {
  const create = { folder: { name: FOLDER } };
  const { created, notCreated } = await jmap.call<SetResponse>("Mailbox/set", { create });
  // Another page may have been faster.
  await mailboxes.refresh();
  const id = created?.folder?.id ?? mailboxes.byRole("snoozed")?.id;
  if (id) return id;
  const error = notCreated?.folder;
  throw new JmapError(error?.type ?? "serverFail", error?.description ?? "");
}
