// The items of a row's context menu. They act on the selection if the row is in it, else on the row alone.
import Archive from "@lucide/svelte/icons/archive";
import Ban from "@lucide/svelte/icons/ban";
import BellOff from "@lucide/svelte/icons/bell-off";
import Clock from "@lucide/svelte/icons/clock";
import Copy from "@lucide/svelte/icons/copy";
import Flag from "@lucide/svelte/icons/flag";
import FolderInput from "@lucide/svelte/icons/folder-input";
import Forward from "@lucide/svelte/icons/forward";
import Filter from "@lucide/svelte/icons/list-filter";
import MailOpen from "@lucide/svelte/icons/mail-open";
import Paperclip from "@lucide/svelte/icons/paperclip";
import Reply from "@lucide/svelte/icons/reply";
import ReplyAll from "@lucide/svelte/icons/reply-all";
import Search from "@lucide/svelte/icons/search";
import ShieldAlert from "@lucide/svelte/icons/shield-exclamation-point";
import Tag from "@lucide/svelte/icons/tag";
import Trash from "@lucide/svelte/icons/trash";
import { jmap } from "../jmap/client";
import { replyTargets } from "../compose/inline.svelte";
import { toggleMute } from "../habits/muting";
import type { EmailSummary, Id } from "../jmap/types";
import { archive, markRead, reportJunk, reportNotJunk, toggleFlag } from "../mail/actions";
import { authorOf, isMe } from "../mail/people";
import { go } from "../mail/route.svelte";
import { quoted } from "../mail/searchSyntax";
import { view } from "../mail/view.svelte";
import { may, mayMoveTo } from "../sharing/rights";
import { t, type Key } from "../text";
import type { MenuItem } from "../ui/Menu.svelte";
import { deleteTargets } from "./deleting";
import { openDialog } from "./dialogs.svelte";
import { compose, forwardAsAttachment } from "./onDemand";

type Entry = [label: Key, icon: MenuItem["icon"], run: () => unknown] | false;

export function rowMenu(email: EmailSummary): MenuItem[] {
  const rows = view.isSelected(email.id) ? undefined : [email.id];
  const isOne = view.countOf(rows) === 1 && !email.keywords.$draft;
  const groups = [
    [...(isOne ? answers(email) : []), attach(rows)],
    marks(rows),
    moves(rows),
    isOne ? forSender(email) : [],
  ];
  return groups
    .map((group) => group.filter((entry) => entry !== false))
    .filter((group) => group.length > 0)
    .flatMap((group, number) =>
      group.map(([key, icon, run], index) => ({
        label: t(key),
        icon,
        run,
        separated: number > 0 && index === 0,
      })),
    );
}

function answers({ id }: EmailSummary): Entry[] {
  const email = replyTargets.get(id) ?? id;
  return [
    ["action.reply", Reply, () => compose({ kind: "reply", email })],
    ["action.replyAll", ReplyAll, () => compose({ kind: "replyAll", email })],
    ["action.forward", Forward, () => compose({ kind: "forward", email })],
  ];
}

function attach(rows?: Id[]): Entry {
  const emails = (rows ?? view.targets()).map((id) => ({ id }));
  const areLoaded = emails.length === view.countOf(rows);
  return areLoaded && ["compose.forwardAsAttachment", Paperclip, () => forwardAsAttachment(emails)];
}

function marks(rows?: Id[]): Entry[] {
  const members = (rows ?? view.targets()).flatMap((id) => view.emailsOf(id));
  const isUnread = members.some(({ keywords }) => !keywords.$seen);
  const isFlagged = members.some(({ keywords }) => keywords.$flagged);
  return [
    may("maySetSeen") && [
      isUnread ? "action.markRead" : "action.markUnread",
      MailOpen,
      () => markRead(isUnread, rows),
    ],
    may("maySetKeywords") && [isFlagged ? "action.unflag" : "action.flag", Flag, () => toggleFlag(rows)],
    may("maySetKeywords") && ["label.all", Tag, () => openDialog({ kind: "labels", rows })],
  ];
}

function moves(rows?: Id[]): Entry[] {
  const role = view.mailbox?.role;
  return [
    role !== "archive" && mayMoveTo("archive") && ["action.archive", Archive, () => archive(rows)],
    may("mayRemoveItems") && ["action.move", FolderInput, () => openDialog({ kind: "move", rows })],
    jmap.isShared
      ? ["sharing.copy", Copy, () => openDialog({ kind: "copyHome", rows })]
      : ["action.snooze", Clock, () => openDialog({ kind: "snooze", rows })],
    !jmap.isShared && [view.areMuted(rows) ? "mute.unmute" : "mute.mute", BellOff, () => toggleMute(rows)],
    role === "junk"
      ? mayMoveTo("inbox") && ["action.notJunk", ShieldAlert, () => reportNotJunk(rows)]
      : mayMoveTo("junk") && ["action.junk", ShieldAlert, () => reportJunk(rows)],
    may("mayRemoveItems") && [
      role === "trash" ? "action.destroy" : "action.delete",
      Trash,
      () => deleteTargets(rows),
    ],
  ];
}

function forSender(row: EmailSummary): Entry[] {
  // A row may stand for the user's own reply.
  const isReceived = ({ from }: EmailSummary) => from?.[0] && !isMe(from[0]);
  const email = [row, ...view.emailsOf(row.id).reverse()].find(isReceived) ?? row;
  const author = authorOf(email);
  if (!author?.email) return [];
  const mayFilter = !jmap.isShared && !isMe(author);
  const filters = () => import("../filters/fromMessage");
  return [
    ["menu.fromSender", Search, () => go({ kind: "search", text: `from:${quoted(author.email)}` })],
    mayFilter && ["filters.like", Filter, async () => (await filters()).filterLike(email)],
    mayFilter && ["filters.block", Ban, async () => (await filters()).blockSender(email)],
  ];
}
