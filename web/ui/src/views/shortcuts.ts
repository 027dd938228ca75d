// Keyboard shortcuts: one table for the keys and for the list that `?` shows.
import { replyTargets } from "../compose/inline.svelte";
import { jmap } from "../jmap/client";
import { archive, reportJunk, requireFolder, toggleFlag, toggleRead, undoNewest } from "../mail/actions";
import { go, isMail, openEmail, route } from "../mail/route.svelte";
import { view } from "../mail/view.svelte";
import { may } from "../sharing/rights";
import type { Key } from "../text";
import { print } from "../reading/printing.svelte";
import { preferences } from "../ui/preferences.svelte";
import { deleteTargets } from "./deleting";
import { dialogs, openDialog } from "./dialogs.svelte";
import { compose, isComposerComing, typeAhead, loadMuting, type ComposeIntent } from "./onDemand";

export interface Shortcut {
  /** Keys that do the same; two letters with a space are pressed one after the other. */
  keys: string[];
  label: Key;
  group: "move" | "act" | "go";
  /** Works beside the contacts too. Others act on mail. */
  isGeneral?: boolean;
  run: () => unknown;
}

const reply = (kind: ComposeIntent["kind"]) => () => {
  const { emailId = "" } = route() as { emailId?: string };
  const email = replyTargets.get(emailId) ?? view.targets()[0];
  if (email) void compose({ kind, email });
};
const folder = (key: string, role: string): Shortcut => ({
  keys: [`g ${key}`],
  label: `folder.${role}` as Key,
  group: "go",
  isGeneral: true,
  // Without an inbox, a shared account shows its first folder.
  run: () =>
    (!jmap.isShared || role === "inbox" || requireFolder(role)) && go({ kind: "folder", folder: role }),
});

export const SHORTCUTS: Shortcut[] = [
  { keys: ["j", "ArrowDown"], label: "shortcuts.next", group: "move", run: () => view.step(1) },
  { keys: ["k", "ArrowUp"], label: "shortcuts.previous", group: "move", run: () => view.step(-1) },
  {
    keys: ["o", "Enter"],
    label: "shortcuts.open",
    group: "move",
    run: () => openEmail(view.list.ids[view.cursor]),
  },
  { keys: ["Space"], label: "shortcuts.readOn", group: "move", run: readOn },
  { keys: ["Escape", "u"], label: "shortcuts.close", group: "move", run: back },
  {
    keys: ["/"],
    label: "shortcuts.search",
    group: "move",
    isGeneral: true,
    run: () => (document.getElementById("search-contacts") ?? document.getElementById("search"))?.focus(),
  },
  {
    keys: ["?"],
    label: "shortcuts.help",
    group: "move",
    isGeneral: true,
    run: () => openDialog({ kind: "shortcuts" }),
  },
  {
    keys: ["c"],
    label: "nav.compose",
    group: "act",
    isGeneral: true,
    run: () => compose({ kind: "new" }),
  },
  { keys: ["r"], label: "action.reply", group: "act", run: reply("reply") },
  { keys: ["a"], label: "action.replyAll", group: "act", run: reply("replyAll") },
  { keys: ["f"], label: "action.forward", group: "act", run: reply("forward") },
  { keys: ["y", "e"], label: "action.archive", group: "act", run: archive },
  { keys: ["d", "#", "Delete"], label: "action.delete", group: "act", run: deleteTargets },
  { keys: ["!"], label: "action.junk", group: "act", run: reportJunk },
  {
    keys: ["m", "v"],
    label: "action.move",
    group: "act",
    run: () => may("mayRemoveItems") && openDialog({ kind: "move" }),
  },
  {
    keys: ["l"],
    label: "label.all",
    group: "act",
    run: () => may("maySetKeywords") && openDialog({ kind: "labels" }),
  },
  {
    keys: ["b"],
    label: "action.snooze",
    group: "act",
    run: () => !jmap.isShared && openDialog({ kind: "snooze" }),
  },
  {
    keys: ["M"],
    label: "mute.mute",
    group: "act",
    run: async () => !jmap.isShared && (await loadMuting()).toggleMute(),
  },
  { keys: ["s", "."], label: "action.flag", group: "act", run: () => toggleFlag() },
  { keys: ["U"], label: "action.markUnread", group: "act", run: toggleRead },
  { keys: ["x"], label: "shortcuts.select", group: "act", run: selectAtCursor },
  { keys: ["*"], label: "list.selectAll", group: "act", run: () => view.selectList() },
  {
    keys: ["z"],
    label: "shortcuts.undo",
    group: "act",
    isGeneral: true,
    run: undoNewest,
  },
  ...[folder("i", "inbox"), folder("d", "drafts"), folder("t", "sent"), folder("a", "archive")],
  ...[folder("j", "junk"), folder("b", "trash")],
  {
    keys: ["g e"],
    label: "nav.calendar",
    group: "go",
    isGeneral: true,
    run: () => go({ kind: "calendar" }),
  },
  { keys: ["g c"], label: "nav.contacts", group: "go", isGeneral: true, run: () => go({ kind: "contacts" }) },
];

/** Two keys belong together for so long. */
const SEQUENCE_MS = 1200;
let first: { key: string; time: number } | undefined;

export interface Press {
  key: string;
  ctrlKey: boolean;
  altKey: boolean;
  metaKey: boolean;
}

/** Runs the shortcut of a key; returns whether there was one. */
export function press({ key: typed, ctrlKey, altKey, metaKey }: Press, now = Date.now()): boolean {
  const key = typed === " " ? "Space" : typed;
  if (key === "p" && (ctrlKey || metaKey) && !altKey) {
    void print();
    return true;
  }
  if (isComposerComing()) return !ctrlKey && !metaKey && typeAhead(typed);
  if (ctrlKey || altKey || metaKey || dialogs.open || !preferences.shortcuts || route().kind === "settings")
    return false;
  const sequence = first && now - first.time < SEQUENCE_MS ? `${first.key} ${key}` : key;
  first = undefined;
  const known = SHORTCUTS.filter(({ isGeneral }) => isGeneral || isMail(route()));
  const found = known.find(({ keys }) => keys.includes(sequence));
  if (found) void found.run();
  else if (known.some(({ keys }) => keys.some((own) => own.startsWith(`${key} `))))
    first = { key, time: now };
  return found !== undefined;
}

export const TYPING = "input:not([type=checkbox]), textarea, select, [contenteditable], [role=menu], dialog";
/** Elements that do something of their own with a key. */
const USERS: Record<string, string> = { Enter: "a, button, input, summary", " ": "button, input, summary" };

export function onKeydown(event: KeyboardEvent): void {
  const target = event.target as HTMLElement;
  if (event.defaultPrevented || target.closest?.(TYPING)) return;
  if (!isComposerComing() && event.key in USERS && target.closest?.(USERS[event.key])) return;
  if (event.key.startsWith("Arrow") && target.closest?.("[data-reader]")) return;
  if (press(event)) event.preventDefault();
}

/** Scrolls the message by a screen, and goes on to the next one at its end. */
function readOn(): void {
  const text =
    document.querySelector("[data-reader] [role=group]") ?? document.querySelector(".list-pane .scroller");
  if (!text) return;
  const rest = text.scrollHeight - text.clientHeight - text.scrollTop;
  if (rest < 2 && text.closest("[data-reader]")) view.step(1);
  else text.scrollBy({ top: text.clientHeight * 0.9 });
}

function back(): void {
  const here = route();
  if (view.selected.size > 0) view.clearSelection();
  else if (isMail(here) && here.emailId) openEmail(undefined);
  else if (here.kind === "search") go({ kind: "folder", folder: "inbox" });
}

function selectAtCursor(): void {
  const id = view.list.ids[view.cursor];
  if (id) view.toggle(id);
}
