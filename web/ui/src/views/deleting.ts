// Deleting moves to Trash; in Trash, or if that is not shared, it asks first and destroys.
import type { Id } from "../jmap/types";
import { moveToTrash } from "../mail/actions";
import { view } from "../mail/view.svelte";
import { may, mayMoveTo } from "../sharing/rights";
import { t } from "../text";
import { showToast } from "../ui/toasts.svelte";
import { openDialog } from "./dialogs.svelte";

export function deleteTargets(rows?: Id[]): void {
  if (!may("mayRemoveItems")) return void showToast(t("sharing.forbidden"), { kind: "error", key: "action" });
  if (view.mailbox?.role !== "trash" && mayMoveTo("trash")) return void moveToTrash(rows);
  const count = view.countOf(rows);
  if (count > 0) openDialog({ kind: "destroy", count, rows });
}
