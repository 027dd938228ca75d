// The folders for Gmail's labels, created where they are missing.
import { jmap, type Id, type SetResponse } from "../jmap/client";
import { mailboxes } from "../mail/mailboxes.svelte";
import { t, type Key } from "../text";
import type { Label } from "./scan";

/** The path of a label as people see it. */
export const labelName = (label: Label) =>
  typeof label === "string" ? t(`folder.${label}` as Key) : label.named;

/**
 * `into` takes Gmail's inbox. Unless it is the inbox here, it is also the parent of all labels but Spam and Trash.
 * `null` when the server refuses to create the folder.
 */
export async function folderOf(label: Label, into: Id): Promise<Id | null> {
  if (label === "inbox") return into;
  const isTop = mailboxes.get(into)?.role === "inbox" || label === "junk" || label === "trash";
  const withRole = isTop && typeof label === "string" ? mailboxes.byRole(label) : undefined;
  if (withRole) return withRole.id;
  let id = isTop ? null : into;
  for (const name of labelName(label).normalize().split("/")) {
    id = await child(id, name);
    if (id === null) break;
  }
  return id;
}

async function child(parentId: Id | null, name: string): Promise<Id | null> {
  // Gmail's labels ignore case.
  const find = () =>
    mailboxes.all.find((it) => it.parentId === parentId && it.name.toLowerCase() === name.toLowerCase())?.id;
  const known = find();
  // Imported mail has no time at which it would come back from there.
  if (known ? mailboxes.get(known)?.role === "snoozed" : parentId === null && name === "Snoozed")
    return child(parentId, `${name}_`);
  if (known) return known;
  const create = { label: { name, parentId, isSubscribed: true } };
  const { created } = await jmap.call<SetResponse>("Mailbox/set", { create }, [], { repeatable: true });
  await mailboxes.refresh();
  return created?.label?.id ?? find() ?? null;
}
