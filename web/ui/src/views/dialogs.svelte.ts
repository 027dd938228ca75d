// Which dialog is open. Dialogs.svelte shows it and is loaded with the first one.
import type { Id, Mailbox } from "../jmap/types";
import type { Label } from "../labels/labels.svelte";
import type { FullEmail } from "../mail/conversation.svelte";
import type { SavedSearch } from "../mail/savedSearches";
import { view } from "../mail/view.svelte";

export type OpenDialog =
  /** `rows`: others than the selected ones. */
  | { kind: "move" | "snooze" | "labels" | "copyHome"; rows?: Id[] }
  | { kind: "destroy"; count: number; rows?: Id[] }
  | { kind: "folder"; mailbox: Mailbox | null; parentId?: Id }
  | { kind: "deleteFolder" | "expiry" | "share"; mailbox: Mailbox }
  | { kind: "label"; label?: Label }
  | { kind: "deleteLabel"; label: Label }
  | { kind: "search"; search: SavedSearch }
  | { kind: "remind"; id: Id }
  | { kind: "shortcuts" }
  | { kind: "source"; email: FullEmail; onlyHeaders: boolean };

export const dialogs = $state<{ open: OpenDialog | null }>({ open: null });

export const openDialog = (dialog: OpenDialog) => (dialogs.open = dialog);
export function closeDialog(): void {
  // "Empty folder" selects everything without showing it.
  if (dialogs.open?.kind === "destroy" && view.selected.size === 0) view.isAllSelected = false;
  dialogs.open = null;
}
