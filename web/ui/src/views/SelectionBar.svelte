<!-- Actions for the selected rows; offers to take in the whole list. -->
<script lang="ts">
  import Archive from "@lucide/svelte/icons/archive";
  import Flag from "@lucide/svelte/icons/flag";
  import FolderInput from "@lucide/svelte/icons/folder-input";
  import MailOpen from "@lucide/svelte/icons/mail-open";
  import ShieldAlert from "@lucide/svelte/icons/shield-alert";
  import Tag from "@lucide/svelte/icons/tag";
  import Trash from "@lucide/svelte/icons/trash-2";
  import X from "@lucide/svelte/icons/x";
  import { jmap } from "../jmap/client";
  import { archive, reportJunk, reportNotJunk, toggleFlag, toggleRead } from "../mail/actions";
  import { view } from "../mail/view.svelte";
  import CopyButton from "../sharing/CopyButton.svelte";
  import { may, mayMoveTo } from "../sharing/rights";
  import { t } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import { deleteTargets } from "./deleting";
  import { openDialog } from "./dialogs.svelte";
  import SnoozeButtons from "./SnoozeButtons.svelte";

  const role = $derived(view.mailbox?.role);
  const count = $derived(view.countOf());
</script>

<div class="bar" role="toolbar" aria-label={t("list.selected", { count })}>
  <div class="row">
    <IconButton label={t("list.clearSelection")} onclick={() => view.clearSelection()}
      ><X size={19} /></IconButton
    >
    <p role="status">{t("list.selected", { count })}</p>
    {#if view.list.total > count}
      <button class="all" onclick={() => view.selectAll()}>
        {t("list.selectEverything", { count: view.list.total })}
      </button>
    {/if}
  </div>
  <div class="row">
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
      <IconButton label={t("action.notJunk")} onclick={() => reportNotJunk()}
        ><ShieldAlert size={18} /></IconButton
      >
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
      <IconButton label={t("action.markRead")} shortcut="U" onclick={toggleRead}
        ><MailOpen size={18} /></IconButton
      >
    {/if}
    {#if may("maySetKeywords")}
      <IconButton label={t("action.flag")} shortcut="s" onclick={() => toggleFlag()}
        ><Flag size={18} /></IconButton
      >
    {/if}
  </div>
</div>

<style>
  .bar {
    padding: var(--space-2);
    border-block-end: 1px solid var(--line);
    background: var(--surface-2);
  }
  .row {
    display: flex;
    align-items: center;
    gap: var(--space-1);
  }
  p {
    font-weight: 600;
  }
  .all {
    margin-inline-start: auto;
    padding: var(--space-1) var(--space-2);
    border-radius: var(--radius-s);
    color: var(--accent-ink);
    font-size: var(--text-s);
    font-weight: 600;
  }
  .all:hover {
    background: var(--hover);
  }
</style>
