<!-- The list of the present folder or search, with its head. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { go, route } from "../mail/route.svelte";
  import { view } from "../mail/view.svelte";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import { preferences } from "../ui/preferences.svelte";
  import VirtualList from "../ui/VirtualList.svelte";
  import ComposeButton from "./ComposeButton.svelte";
  import ListHead from "./ListHead.svelte";
  import Row from "./Row.svelte";
  import SelectionBar from "./SelectionBar.svelte";

  let { title }: { title: string } = $props();
  const ROW_PX = { comfortable: 78, compact: 56 };
  const list = $derived(view.list);
  let rows = $state<VirtualList>();

  // The list follows the keyboard, and nothing else: new rows must not move it.
  let hasMoved = false;
  $effect(() => {
    const row = view.cursor;
    const active = document.activeElement;
    const focus = hasMoved && (active === document.body || active?.closest(".list-pane") != null);
    hasMoved = true;
    untrack(() => rows?.reveal(row, focus));
  });
  // Back from a message that filled the screen.
  let wasReading = false;
  $effect(() => {
    const { emailId } = route() as { emailId?: string };
    const isLost = document.activeElement === document.body && matchMedia("(width < 760px)").matches;
    if (wasReading && !emailId && isLost) untrack(() => rows?.reveal(view.cursor, true));
    wasReading = Boolean(emailId);
  });
</script>

<section class="list-pane" aria-label={t("list.label")}>
  {#if view.selected.size > 0}<SelectionBar />{:else}<ListHead {title} />{/if}
  {#if route().kind === "folder" && !view.mailbox}
    <div class="empty" role="status">
      <p>{t("folder.gone")}</p>
      <Button onclick={() => go({ kind: "folder", folder: "inbox" }, true)}>{t("folder.inbox")}</Button>
    </div>
  {:else if list.phase === "failed"}
    <div class="empty" role="alert">
      <p>{t("list.failed")}</p>
      <Button onclick={() => list.refresh()}>{t("ui.retry")}</Button>
    </div>
  {:else if list.phase === "ready" && list.total === 0}
    <div class="empty" role="status">
      <p>{t(route().kind === "search" ? "list.emptySearch" : "list.empty")}</p>
      {#if route().kind === "search" && view.problems.length === 0}<small>{t("list.emptySearchHint")}</small
        >{/if}
    </div>
  {:else if list.phase === "ready"}
    {#key list}
      <VirtualList
        bind:this={rows}
        count={list.total}
        rowHeight={ROW_PX[preferences.density]}
        label={title}
        onrange={(first, last) => list.show(first, last)}
      >
        {#snippet row(index)}<Row {index} id={list.ids[index]} />{/snippet}
      </VirtualList>
    {/key}
  {/if}
  <ComposeButton />
</section>

<style>
  .list-pane {
    position: relative;
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    border-inline-end: 1px solid var(--line);
  }
  .empty {
    display: grid;
    justify-items: center;
    gap: var(--space-3);
    padding: 18vh var(--space-5) 0;
    color: var(--ink-2);
    text-align: center;
  }
  /* The last row can be scrolled clear of the compose button. */
  @media (width < 1080px) {
    .list-pane :global(.scroller) {
      padding-block-end: 80px;
    }
  }
  @media print {
    .list-pane {
      display: none;
    }
  }
</style>
