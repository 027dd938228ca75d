// Rows of the list and folders that are being dragged, and where they can be dropped.
import type { Id, Mailbox } from "../jmap/types";
import { mailboxes } from "../mail/mailboxes.svelte";
import { view } from "../mail/view.svelte";
import { t } from "../text";

/** `mail` without `rows` is the selection. */
export const dragged: { mail?: { rows?: Id[] }; folder?: Mailbox } = {};
/** Tells the page's own drags from files and text. */
const TYPE = "application/x-mailnode";

function begin({ dataTransfer }: DragEvent, { mail, folder }: typeof dragged): void {
  Object.assign(dragged, { mail, folder });
  dataTransfer!.effectAllowed = "move";
  dataTransfer!.setData(TYPE, "1");
}
addEventListener("dragend", () => (dragged.mail = dragged.folder = undefined));

export const startFolderDrag = (event: DragEvent, folder: Mailbox) => begin(event, { folder });

/** Whether the dragged folder can be moved into `parent`, or without one to the top level. */
export function takesFolder(parent?: Mailbox): boolean {
  const { folder } = dragged;
  if (!folder || folder.parentId === (parent?.id ?? null)) return false;
  return (
    !parent ||
    (parent.myRights.mayCreateChild && mailboxes.lineage(parent.id).every(({ id }) => id !== folder.id))
  );
}

export async function dropFolder(parentId: Id | null): Promise<void> {
  const { folder } = dragged;
  await (await import("../mail/folders")).moveFolder(folder!, parentId);
}

/** The handlers of an element that takes drops. It has `data-drop` while something acceptable is over it. */
export function dropTarget(accepts: () => unknown, drop: () => unknown) {
  const highlight = (event: DragEvent, isOn: boolean) =>
    (event.currentTarget as Element).toggleAttribute("data-drop", isOn);
  return {
    ondragover(event: DragEvent) {
      if (!event.dataTransfer?.types.includes(TYPE) || !accepts()) return;
      event.preventDefault();
      highlight(event, true);
    },
    ondragleave: (event: DragEvent) => highlight(event, false),
    ondrop(event: DragEvent) {
      event.preventDefault();
      highlight(event, false);
      if (accepts()) drop();
    },
  };
}

/** Begins to drag a row, or all selected ones when it is one of them. */
export function startDrag(event: DragEvent, id: Id): void {
  const rows = view.isSelected(id) ? undefined : [id];
  begin(event, { mail: { rows } });
  const badge = document.createElement("div");
  badge.className = "drag-badge";
  badge.textContent = t("list.total", { count: view.countOf(rows) });
  document.body.append(badge);
  event.dataTransfer!.setDragImage(badge, -12, -8);
  // The browser has taken its picture when the event is over.
  setTimeout(() => badge.remove());
}
