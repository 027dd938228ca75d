// Messages that were open when the page was closed, reloaded or crashed: they are opened again, or sent if they were being sent.
import { jmap, type Id } from "../jmap/client";
import { account } from "./account";
import { add, composers } from "./composers.svelte";
import { keptFiles } from "./files";
import { claim, copies, readCopy, removeCopy, type Copy } from "./local";
import { send } from "./sending";

async function isDraft(id: Id | null): Promise<boolean> {
  const { drafts } = await account();
  const { list } = await jmap.own.call<{ list: { mailboxIds: Record<Id, boolean> }[] }>("Email/get", {
    ids: id === null ? [] : [id],
    properties: ["mailboxIds"],
  });
  return list.some(({ mailboxIds }) => mailboxIds[drafts]);
}

/** A saved draft may have been sent or deleted elsewhere since. */
async function isOpen({ versions, isSaved, sending }: Copy): Promise<boolean> {
  return !isSaved || sending !== null || !navigator.onLine || isDraft(versions.emailId);
}

async function recoverOne(key: string): Promise<void> {
  const release = await claim(key);
  if (!release) return;
  const copy = readCopy(jmap.ownAccount, key);
  // Without an answer the copy is opened: a message twice is better than none.
  if (!copy || !(await isOpen(copy).catch(() => true))) {
    removeCopy(jmap.ownAccount, key);
    return release();
  }
  const files = await keptFiles(key);
  const composer = add(copy, key, release);
  // Its conversation may still be loading.
  if (composer.answered) composer.view = "inline";
  composer.typed = copy.typed;
  composer.resume(files);
  if (copy.sending) {
    composer.sending = copy.sending;
    await send(composer, copy.sending.sendAt === null ? null : new Date(copy.sending.sendAt));
  } else if (!copy.isSaved) composer.needSave();
}

export async function recover(): Promise<void> {
  const keys = copies(jmap.ownAccount).filter((key) => !composers.some((composer) => composer.key === key));
  await Promise.all(keys.map(recoverOne));
}
