// Changes of whole folders.
import { jmap, type Id, type Mailbox } from "../jmap/client";
import { change } from "../settings/objects";
import { t } from "../text";
import { showToast } from "../ui/toasts.svelte";
import { attempt, offerUndo, progress } from "./actions";
import { applyEdit, findAll } from "./apply";
import { mark } from "./edits";
import { setFolded } from "./folding";
import { mailboxes, mailboxPath } from "./mailboxes.svelte";
import { renameInSearches } from "./renaming";
import { findMailbox } from "./view.svelte";

/** Creates a folder, or renames and moves the one with `id`. Returns why that failed, or `null`. */
export async function saveFolder(
  id: Id | undefined,
  name: string,
  parentId: Id | null,
): Promise<string | null> {
  const isRival = (other: Mailbox) => other.id !== id && other.parentId === parentId && other.name === name;
  if (!name) return t("name.empty");
  // IMAP separates levels with it.
  if (name.includes("/")) return t("folder.noSlash", { name: name.replaceAll("/", "-") });
  if (mailboxes.all.some(isRival)) return t("name.taken", { name });
  const names = id && !jmap.isShared ? namesWithin(id) : [];
  const values = { name, parentId };
  const failure = await change("Mailbox/set", id ? { update: [id, values] } : { create: values });
  if (failure !== null) return failure;
  for (const above of mailboxes.lineage(parentId)) setFolded(above.id, false);
  await mailboxes.refresh();
  const outdated = names.filter(([before, folder]) => findMailbox(before)?.id !== folder);
  renameInSearches(
    "in",
    outdated.map(([before, folder]) => [before, mailboxPath(folder, (each) => each.name)]),
  );
  return null;
}

/** The names by which a search finds a folder and its subfolders. */
function namesWithin(top: Id): (readonly [string, Id])[] {
  return mailboxes.all
    .filter(({ id }) => mailboxes.lineage(id).some((above) => above.id === top))
    .flatMap(({ id, name }) =>
      [name, mailboxPath(id), mailboxPath(id, (each) => each.name)].map((each) => [each, id] as const),
    )
    .filter(([name, id]) => findMailbox(name)?.id === id);
}

export async function moveFolder(
  { id, name, parentId: before }: Mailbox,
  parentId: Id | null,
): Promise<void> {
  const failure = await saveFolder(id, name, parentId);
  if (failure) return void showToast(failure, { kind: "error", key: "action" });
  const run = () => {
    const moved = mailboxes.get(id);
    if (moved) void moveFolder(moved, before);
  };
  showToast(t("folder.moved", { name }), { key: "action", action: { label: t("ui.undo"), run } });
}

export function markFolderRead(id: Id): Promise<void> {
  return attempt(async () => {
    const unread = await findAll({ inMailbox: id, notKeyword: "$seen" });
    const undo = await applyEdit(unread, mark({ $seen: true }), progress(unread.length));
    offerUndo(t("done.read", { count: unread.length }), undo);
  });
}
