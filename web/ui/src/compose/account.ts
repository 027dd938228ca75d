// What composing needs of the account: identities, and where drafts and sent mail are.
import { jmap, JmapError, type Id, type SetResponse } from "../jmap/client";
import { mailboxes } from "../mail/mailboxes.svelte";
import { ownFolders } from "../sharing/copying";
import type { Identity } from "./types";

export interface Account {
  identities: Identity[];
  drafts: Id;
  sent: Id;
}

let loaded: Promise<Identity[]> | null = null;

jmap.onChange((changed) => {
  if ("Identity" in changed) loaded = null;
});

/** All identities, the account's own first. */
export function identities(): Promise<Identity[]> {
  loaded ??= load().catch((error) => {
    loaded = null;
    throw error;
  });
  return loaded;
}

/** Reads them again after a change by this page. */
export function forgetIdentities(): void {
  loaded = null;
}

async function load(): Promise<Identity[]> {
  const { list } = await jmap.call<{ list: Identity[] }>("Identity/get", { ids: null });
  return list.sort((one, other) => Number(one.mayDelete) - Number(other.mayDelete));
}

export async function account(): Promise<Account> {
  if (mailboxes.all.length === 0) await mailboxes.load();
  return {
    identities: await identities(),
    drafts: await folder("drafts", "Drafts"),
    sent: await folder("sent", "Sent"),
  };
}

/** The folder with a role; if its owner has deleted it, one by its usual name. */
export async function folder(role: string, name: string): Promise<Id> {
  const all = jmap.isShared ? await ownFolders() : mailboxes.all;
  const named = all.find((each) => each.parentId === null && each.name === name);
  const found = all.find((each) => each.role === role) ?? named;
  if (found) return found.id;
  const set = await jmap.own.call<SetResponse>("Mailbox/set", { create: { folder: { name } } });
  if (!set.created?.folder) throw new JmapError(set.notCreated?.folder.type ?? "serverFail");
  await mailboxes.refresh();
  return set.created.folder.id;
}
