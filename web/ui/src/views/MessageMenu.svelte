<!-- What can be done with one message of a conversation. -->
<script lang="ts">
  import AlarmClock from "@lucide/svelte/icons/alarm-clock";
  import Ban from "@lucide/svelte/icons/ban";
  import BellOff from "@lucide/svelte/icons/bell-off";
  import Code from "@lucide/svelte/icons/code-xml";
  import Download from "@lucide/svelte/icons/download";
  import Ellipsis from "@lucide/svelte/icons/ellipsis-vertical";
  import Filter from "@lucide/svelte/icons/list-filter";
  import Forward from "@lucide/svelte/icons/forward";
  import List from "@lucide/svelte/icons/list";
  import Paperclip from "@lucide/svelte/icons/paperclip";
  import PenLine from "@lucide/svelte/icons/pen-line";
  import Printer from "@lucide/svelte/icons/printer";
  import Reply from "@lucide/svelte/icons/reply";
  import ReplyAll from "@lucide/svelte/icons/reply-all";
  import UserPlus from "@lucide/svelte/icons/user-plus";
  import { jmap } from "../jmap/client";
  import { hasList, type FullEmail } from "../mail/conversation.svelte";
  import { emails } from "../mail/emails.svelte";
  import { mailboxes } from "../mail/mailboxes.svelte";
  import { authorOf, isMe } from "../mail/people";
  import { lookItems } from "../reading/looks";
  import { print } from "../reading/printing.svelte";
  import { t } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import Menu from "../ui/Menu.svelte";
  import { openDialog } from "./dialogs.svelte";
  import { addToContacts, compose, forwardAsAttachment, loadMuting, type ComposeIntent } from "./onDemand";

  let { email }: { email: FullEmail } = $props();
  const reply = (kind: ComposeIntent["kind"]) => () => void compose({ kind, email: email.id });

  function download() {
    const link = document.createElement("a");
    const name = `${
      (email.subject ?? "")
        .replace(/[\\/:*?"<>|\u0000-\u001f]+/g, " ")
        .trim()
        .slice(0, 80) || "message"
    }.eml`;
    link.href = jmap.blobUrl(email.blobId, name, "message/rfc822");
    link.download = name;
    link.click();
  }
  const filters = () => import("../filters/fromMessage");
  const sender = $derived(authorOf(email));
  const current = $derived(emails.get(email.id) ?? email);
  const isMuted = $derived(Boolean(current.keywords.$muted));
  const isSent = $derived(current.mailboxIds[mailboxes.byRole("sent")?.id ?? ""]);
  const mute = async () => (await loadMuting()).setMuted(current, !isMuted);
  const remind = () => openDialog({ kind: "remind", id: email.id });
  const items = $derived([
    { label: t("action.reply"), icon: Reply, run: reply("reply") },
    { label: t("action.replyAll"), icon: ReplyAll, run: reply("replyAll") },
    ...(hasList(email) ? [{ label: t("action.replyList"), icon: List, run: reply("replyList") }] : []),
    { label: t("action.forward"), icon: Forward, run: reply("forward") },
    {
      label: t("compose.forwardAsAttachment"),
      icon: Paperclip,
      run: () => void forwardAsAttachment([email]),
    },
    { label: t("action.editAsNew"), icon: PenLine, run: reply("asNew") },
    ...(sender && !isMe(sender)
      ? [{ label: t("contacts.add"), icon: UserPlus, run: () => void addToContacts(sender), separated: true }]
      : []),
    ...(sender && !isMe(sender) && !jmap.isShared
      ? [
          { label: t("filters.like"), icon: Filter, run: async () => (await filters()).filterLike(email) },
          { label: t("filters.block"), icon: Ban, run: async () => (await filters()).blockSender(email) },
        ]
      : []),
    ...(jmap.isShared
      ? []
      : [{ label: t(isMuted ? "mute.unmute" : "mute.mute"), icon: BellOff, run: mute, separated: true }]),
    ...(isSent && !jmap.isShared && !current.keywords.$awaitinganswer
      ? [{ label: t("remind.title"), icon: AlarmClock, run: remind }]
      : []),
    { label: t("action.print"), icon: Printer, run: print, separated: true },
    ...lookItems(email),
    { label: t("action.download"), icon: Download, run: download },
    {
      label: t("action.headers"),
      icon: List,
      run: () => openDialog({ kind: "source", email, onlyHeaders: true }),
    },
    {
      label: t("action.source"),
      icon: Code,
      run: () => openDialog({ kind: "source", email, onlyHeaders: false }),
    },
  ]);
</script>

<span>
  {#if !email.keywords.$draft}
    <IconButton label={t("action.reply")} shortcut="r" onclick={reply("reply")}>
      <Reply size={17} class="flips" />
    </IconButton>
  {/if}
  <Menu label={t("ui.more")} {items}><Ellipsis size={18} /></Menu>
</span>

<style>
  span {
    position: relative;
    display: flex;
  }
  @media print {
    span {
      display: none;
    }
  }
</style>
