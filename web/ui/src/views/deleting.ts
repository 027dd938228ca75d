// Deleting moves to Trash; in Trash it asks first and destroys.
import { moveToTrash } from "../mail/actions";
import { view } from "../mail/view.svelte";
import { openDialog } from "./dialogs.svelte";

export function deleteTargets(): void {
  if (view.mailbox?.role !== "trash") return void moveToTrash();
  const count = view.isAllSelected ? view.list.total : view.targets().length;
  if (count > 0) openDialog({ kind: "destroy", count });
}
