// The open composers of this tab: opening, closing, discarding.
import { t } from "../text";
import { preferences } from "../ui/preferences.svelte";
import { showToast } from "../ui/toasts.svelte";
import { account } from "./account";
import { Composer } from "./composer.svelte";
import { claim } from "./local";
import { start, type Intent, type Start } from "./start";

export const composers: Composer[] = $state([]);

export function add({ content, versions, spares }: Start, key: string, release: () => void): Composer {
  composers.push(new Composer(key, content, versions, release, spares));
  const composer = composers.at(-1)!;
  show(composer);
  return composer;
}

async function addNew(from: Start): Promise<Composer> {
  const key = crypto.randomUUID();
  return add(from, key, (await claim(key)) ?? (() => undefined));
}

/** One composer is open at a time; the others wait as titles. */
export function show(composer: Composer): void {
  for (const other of composers) {
    if (other.key !== composer.key && other.view !== "hidden") other.view = "minimised";
  }
  if (composer.view !== "full") composer.view = "open";
}

export async function open(intent: Intent): Promise<void> {
  const opened = composers.find(
    ({ versions }) => intent.kind === "draft" && versions.emailId === intent.email,
  );
  if (opened) return show(opened);
  try {
    await addNew(await start(intent, await account(), !preferences.plainText));
  } catch {
    showToast(t("compose.notOpened"), {
      kind: "error",
      action: { label: t("ui.retry"), run: () => open(intent) },
    });
  }
}

function remove(composer: Composer): void {
  const index = composers.findIndex(({ key }) => key === composer.key);
  if (index >= 0) composers.splice(index, 1);
}

/** Closes the window. What was typed becomes a draft; while no node answers, it stays in this browser. */
export async function close(composer: Composer): Promise<void> {
  composer.view = "hidden";
  if (composer.isChanged || composer.uploads.length > 0) {
    const isSaved = await composer
      .uploaded()
      .then(() => composer.save())
      .then(() => composer.removeCopies())
      .then(
        () => true,
        () => false,
      );
    showToast(t(isSaved ? "compose.draftSaved" : "compose.draftKeptHere"));
    composer.dispose(!isSaved);
  } else {
    if (composer.isTouched && composer.versions.emailId !== null) showToast(t("compose.draftSaved"));
    composer.dispose();
  }
  remove(composer);
}

export async function discard(composer: Composer): Promise<void> {
  const content = composer.snapshot();
  const isEmpty = !composer.isChanged && composer.versions.emailId === null;
  composer.view = "hidden";
  composer.dispose();
  remove(composer);
  if (isEmpty) return;
  const again = async () =>
    (
      await addNew({ content, versions: { emailId: null, messageIds: [] }, spares: composer.spares })
    ).needSave();
  showToast(t("compose.discarded"), { action: { label: t("ui.undo"), run: () => void again() } });
  await composer.deleteDraft().catch(() => undefined);
}

/** Ends a composer whose message was sent. */
export function finish(composer: Composer): void {
  composer.dispose();
  remove(composer);
}

/** Opens a message again that was sent and taken back. */
export async function reopen(from: Start): Promise<Composer> {
  return addNew(from);
}
