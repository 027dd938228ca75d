<!-- Actions for the open conversation. -->
<script lang="ts">
  import Archive from "@lucide/svelte/icons/archive";
  import ArrowLeft from "@lucide/svelte/icons/arrow-left";
  import ChevronDown from "@lucide/svelte/icons/chevron-down";
  import ChevronUp from "@lucide/svelte/icons/chevron-up";
  import FolderInput from "@lucide/svelte/icons/folder-input";
  import Inbox from "@lucide/svelte/icons/inbox";
  import Mail from "@lucide/svelte/icons/mail";
  import ShieldAlert from "@lucide/svelte/icons/shield-alert";
  import Tag from "@lucide/svelte/icons/tag";
  import Trash from "@lucide/svelte/icons/trash-2";
  import { jmap } from "../jmap/client";
  import { archive, markRead, reportJunk, reportNotJunk } from "../mail/actions";
  import { openEmail } from "../mail/route.svelte";
  import { view } from "../mail/view.svelte";
  import CopyButton from "../sharing/CopyButton.svelte";
  import { may, mayMoveTo } from "../sharing/rights";
  import { t } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import { deleteTargets } from "./deleting";
  import { openDialog } from "./dialogs.svelte";
  import SnoozeButtons from "./SnoozeButtons.svelte";

  const role = $derived(view.mailbox?.role);

  async function leaveUnread() {
    await markRead(false);
    openEmail(undefined);
  }
</script>

<div class="toolbar" role="toolbar" aria-label={t("reader.label")}>
  <span class="back">
    <IconButton label={t("ui.back")} onclick={() => openEmail(undefined)}>
      <ArrowLeft size={20} class="flips" />
    </IconButton>
  </span>
  {#if role !== "archive" && mayMoveTo("archive")}
    <IconButton label={t("action.archive")} shortcut="y" onclick={() => archive()}
      ><Archive size={18} /></IconButton
    >
  {/if}
  {#if may("mayRemoveItems")}
    <IconButton
      label={t(role === "trash" ? "action.destroy" : "action.delete")}
      shortcut="d"
      onclick={() => deleteTargets()}
    >
      <Trash size={18} />
    </IconButton>
  {/if}
  {#if role === "junk" && mayMoveTo("inbox")}
    <IconButton label={t("action.notJunk")} onclick={() => reportNotJunk()}><Inbox size={18} /></IconButton>
  {:else if role !== "junk" && mayMoveTo("junk")}
    <IconButton label={t("action.junk")} shortcut="!" onclick={() => reportJunk()}
      ><ShieldAlert size={18} /></IconButton
    >
  {/if}
  {#if may("mayRemoveItems")}
    <IconButton label={t("action.move")} shortcut="m" onclick={() => openDialog({ kind: "move" })}>
      <FolderInput size={18} />
    </IconButton>
  {/if}
  {#if may("maySetKeywords")}
    <IconButton label={t("label.all")} shortcut="l" onclick={() => openDialog({ kind: "labels" })}>
      <Tag size={18} />
    </IconButton>
  {/if}
  {#if jmap.isShared}<CopyButton />{:else}<SnoozeButtons />{/if}
  {#if may("maySetSeen")}
    <IconButton label={t("action.markUnread")} shortcut="U" onclick={leaveUnread}
      ><Mail size={18} /></IconButton
    >
  {/if}
  <span class="gap"></span>
  <span class="previous">
    <IconButton label={t("reader.previous")} shortcut="k" onclick={() => view.step(-1)}
      ><ChevronUp size={20} /></IconButton
    >
  </span>
  <IconButton label={t("reader.next")} shortcut="j" onclick={() => view.step(1)}
    ><ChevronDown size={20} /></IconButton
  >
</div>

<style>
  .toolbar {
    display: flex;
    align-items: center;
    gap: 2px;
    min-height: 60px;
    padding-inline: var(--space-3);
    border-block-end: 1px solid var(--line);
    background: var(--surface);
  }
  .gap {
    flex: 1;
  }
  .back {
    display: none;
  }
  :global([dir="rtl"] .flips) {
    scale: -1 1;
  }
  @media (width < 760px) {
    .back {
      display: block;
    }
    .previous {
      display: none;
    }
    .toolbar {
      flex-wrap: wrap;
      gap: 0;
      min-height: 52px;
      padding-inline: var(--space-1);
    }
  }
  @media print {
    .toolbar {
      display: none;
    }
  }
</style>
