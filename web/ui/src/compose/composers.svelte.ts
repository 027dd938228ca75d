// The open composers of this tab: opening, closing, discarding.
import { tick } from "svelte";
import { startInAccount } from "../sharing/composing";
import { t } from "../text";
import { preferences } from "../ui/preferences.svelte";
import { showToast } from "../ui/toasts.svelte";
import { account } from "./account";
import { Composer } from "./composer.svelte";
import { claim } from "./local";
import { FILES_MAX, type Intent, type Start } from "./start";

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

/** One window is open at a time; the others wait as titles. A reply goes into its conversation, if that is shown. */
export function show(composer: Composer): void {
  for (const other of composers) {
    if (other.key !== composer.key && ["open", "full"].includes(other.view)) other.view = "minimised";
  }
  if (composer.slot && !composer.isPoppedOut) composer.view = "inline";
  else if (composer.view !== "full") composer.view = "open";
}

/** Shows the composer that exists for this draft or reply; false if there is none. */
function resume({ kind, email }: Intent): boolean {
  const opened = composers.find(({ content, versions, answered, openedAs, view }) =>
    kind === "draft"
      ? versions.emailId === email || content.shared?.draft === email
      : view !== "hidden" && email && answered === email && openedAs === kind,
  );
  if (!opened) return false;
  show(opened);
  void tick().then(() => opened.field?.focus());
  return true;
}

export async function open(intent: Intent): Promise<void> {
  if (resume(intent)) return;
  if (intent.emails && intent.emails.length > FILES_MAX)
    return void showToast(t("compose.tooManyMessages", { max: FILES_MAX }), { kind: "error" });
  try {
    const from = await startInAccount(intent, await account(), !preferences.plainText);
    // A double click asks twice.
    if (resume(intent)) return;
    // "Reply all" replaces a "Reply" in which nothing was written.
    composers
      .filter((each) => each.view === "inline" && each.answered === intent.email && each.isUnused)
      .forEach(finish);
    (await addNew(from)).openedAs = intent.kind;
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

/** Ends a composer without saving. */
export function finish(composer: Composer): void {
  composer.dispose();
  remove(composer);
}

/** Opens a message again that was sent and taken back. */
export async function reopen(from: Start): Promise<Composer> {
  return addNew(from);
}
