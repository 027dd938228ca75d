// Mutes conversations by the keyword `$muted` (RFC 9979). The server files their later mail in Archive.
import type { Id } from "../jmap/types";
import { attempt, offerUndo, progress, selectedEmails } from "../mail/actions";
import { applyEdit, restOfThreads } from "../mail/apply";
import { mark, move, type Edit, type Member } from "../mail/edits";
import { mailboxes } from "../mail/mailboxes.svelte";
import { syncNow } from "../mail/sync.svelte";
import { view } from "../mail/view.svelte";
import { t } from "../text";

/** Mutes the conversations of these rows, or unmutes them if all are muted. */
export function toggleMute(rows?: Id[]): Promise<void> {
  return attempt(async () => {
    const isMuted = view.areMuted(rows);
    const found = await selectedEmails(rows);
    if (!rows) view.clearSelection();
    await change(found, !isMuted);
  });
}

export const setMuted = (email: Member, isMuted: boolean) => attempt(() => change([email], isMuted));

async function change(found: Member[], isMuted: boolean): Promise<void> {
  if (found.length === 0) return;
  // One marked message mutes its conversation, also from Trash.
  const all = [...found, ...(await restOfThreads(found))];
  const undo = await applyEdit(all, isMuted ? muting() : mark({ $muted: false }), progress(all.length));
  offerUndo(t(isMuted ? "mute.done" : "mute.undone"), undo);
  await syncNow();
}

function muting(): Edit {
  const [inbox, archive] = [mailboxes.byRole("inbox"), mailboxes.byRole("archive")];
  const keywords = { $muted: true, $followed: false };
  return (email) =>
    (inbox && archive && move(archive.id, inbox.id, keywords)(email)) ?? mark(keywords)(email);
}
