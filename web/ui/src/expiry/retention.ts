// How long the user's own folders keep their mail, by `MailboxRetention`. The node pushes no changes of it.
import { SvelteMap } from "svelte/reactivity";
import { jmap, type Id, type Mailbox } from "../jmap/client";

export interface Retention {
  /** The owner's choice: `null` for the site's default, 0 for never. */
  days: number | null;
  /** `null` keeps the mail, here and in `seconds`. */
  defaultSeconds: number | null;
  /** What applies now. */
  seconds: number | null;
}

/** As last read, by folder. */
export const retentions = new SvelteMap<Id, Retention>();

/** Only the owner may ask, and mail that waits to be used never expires. */
export const hasRetention = ({ role }: Pick<Mailbox, "role">): boolean =>
  !jmap.isShared && !["drafts", "scheduled", "snoozed", "templates"].includes(role ?? "");

/** Throws if the folder is gone. */
export async function loadRetention(id: Id): Promise<Retention> {
  const { list } = await jmap.call<{ list: Retention[] }>("MailboxRetention/get", { ids: [id] });
  if (list.length === 0) throw new Error(`no folder ${id}`);
  retentions.set(id, list[0]);
  return list[0];
}
