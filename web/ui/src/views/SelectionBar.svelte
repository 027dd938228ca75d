<!-- Actions for the selected rows; offers to take in the whole list. -->
<script lang="ts">
  import Flag from "@lucide/svelte/icons/flag";
  import MailOpen from "@lucide/svelte/icons/mail-open";
  import X from "@lucide/svelte/icons/x";
  import { toggleFlag, toggleRead } from "../mail/actions";
  import { view } from "../mail/view.svelte";
  import { may } from "../sharing/rights";
  import { t } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import MailActions from "./MailActions.svelte";

  const count = $derived(view.countOf());
</script>

<div class="bar" role="toolbar" aria-label={t("list.selected", { count })}>
  <div class="row">
    <IconButton label={t("list.clearSelection")} onclick={() => view.clearSelection()}>
      <X size={19} />
    </IconButton>
    <h2><span role="status">{t("list.selected", { count })}</span></h2>
    {#if view.list.total > count}
      <button class="all" onclick={() => view.selectAll()}>
        {t("list.selectEverything", { count: view.list.total })}
      </button>
    {/if}
  </div>
  <MailActions
    more={[
      may("maySetSeen") && ["action.markRead", MailOpen, toggleRead, "U", "word.read"],
      may("maySetKeywords") && ["action.flag", Flag, toggleFlag, "s"],
    ]}
  />
</div>

<style>
  .bar {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    column-gap: var(--space-3);
    min-height: 48px;
    padding: var(--space-1) var(--space-2);
    border-block-end: 1px solid var(--line);
    background: var(--surface-2);
  }
  .row {
    min-width: 280px;
    display: flex;
    align-items: center;
    gap: var(--space-1);
  }
  h2 {
    font-size: inherit;
    font-weight: 600;
  }
  .all {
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
