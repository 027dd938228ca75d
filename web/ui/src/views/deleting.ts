// Deleting moves to Trash; in Trash it asks first and destroys.
import type { Id } from "../jmap/types";
import { moveToTrash } from "../mail/actions";
import { view } from "../mail/view.svelte";
import { openDialog } from "./dialogs.svelte";

export function deleteTargets(rows?: Id[]): void {
  if (view.mailbox?.role !== "trash") return void moveToTrash(rows);
  const count = view.countOf(rows);
  if (count > 0) openDialog({ kind: "destroy", count, rows });
}
