<!-- The buttons of the row under the pointer or with the keyboard's focus. They act on that row alone. -->
<script lang="ts">
  import Archive from "@lucide/svelte/icons/archive";
  import Clock from "@lucide/svelte/icons/clock";
  import Mail from "@lucide/svelte/icons/mail";
  import MailOpen from "@lucide/svelte/icons/mail-open";
  import Trash from "@lucide/svelte/icons/trash";
  import { jmap, type Id } from "../jmap/client";
  import { archive, markRead } from "../mail/actions";
  import { view } from "../mail/view.svelte";
  import { may, mayMoveTo } from "../sharing/rights";
  import { t } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import { deleteTargets } from "./deleting";
  import { openDialog } from "./dialogs.svelte";

  let { id, isUnread, tabindex }: { id: Id; isUnread: boolean; tabindex: number } = $props();
  const role = $derived(view.mailbox?.role);
</script>

<span class="row-actions">
  {#if role !== "archive" && mayMoveTo("archive")}
    <IconButton label={t("action.archive")} {tabindex} onclick={() => archive([id])}>
      <Archive size={16} />
    </IconButton>
  {/if}
  {#if may("mayRemoveItems")}
    <IconButton
      label={t(role === "trash" ? "action.destroy" : "action.delete")}
      {tabindex}
      onclick={() => deleteTargets([id])}
    >
      <Trash size={16} />
    </IconButton>
  {/if}
  {#if may("maySetSeen")}
    <IconButton
      label={t(isUnread ? "action.markRead" : "action.markUnread")}
      {tabindex}
      onclick={() => markRead(isUnread, [id])}
    >
      {#if isUnread}<MailOpen size={16} />{:else}<Mail size={16} />{/if}
    </IconButton>
  {/if}
  {#if !jmap.isShared}
    <IconButton
      label={t("action.snooze")}
      {tabindex}
      onclick={() => openDialog({ kind: "snooze", rows: [id] })}
    >
      <Clock size={16} />
    </IconButton>
  {/if}
</span>

<style>
  span {
    --control: 26px;
    --hover: color-mix(in srgb, var(--ink) 10%, transparent);
    position: absolute;
    inset-block: 2px;
    inset-inline-end: 2px;
    display: flex;
    align-items: center;
    gap: 2px;
    /* The flag stands at the end. */
    padding-inline: var(--space-2) 30px;
    background: inherit;
  }
  span :global(:focus-visible) {
    outline-offset: -2px;
  }
  /* Four buttons would reach the middle of the row, where people click to open it. */
  @container row (width < 305px) {
    span > :global(:nth-child(n + 3)) {
      display: none;
    }
  }
</style>
