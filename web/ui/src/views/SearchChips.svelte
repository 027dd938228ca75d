<!-- Narrows the results of a search by a click, and says what the search did not understand or read. -->
<script lang="ts">
  import { go } from "../mail/route.svelte";
  import { SEARCH_CHARACTERS_MAX } from "../mail/search";
  import { view } from "../mail/view.svelte";
  import { t, type Key } from "../text";

  let { text }: { text: string } = $props();
  const CHIPS: [term: string, label: Key][] = [
    ["is:unread", "search.unread"],
    ["is:flagged", "search.flagged"],
    ["has:attachment", "search.attachment"],
  ];
  const words = $derived(text.split(/\s+/));

  const PENDING_REFRESH_MS = 4000;

  // No Email changes when its attachments are indexed, so nothing is pushed.
  $effect(() => {
    const { list } = view;
    if (!list.isPending) return;
    let isOver = false;
    void (async () => {
      for (;;) {
        await new Promise((done) => setTimeout(done, PENDING_REFRESH_MS));
        if (isOver) return;
        // "Select all" must not grow unseen.
        if (!document.hidden && !view.isAllSelected) await list.refresh();
      }
    })();
    return () => (isOver = true);
  });

  function toggle(term: string) {
    const next = words.includes(term) ? words.filter((word) => word !== term) : [...words, term];
    const joined = next.join(" ").trim();
    if (joined) go({ kind: "search", text: joined }, true);
  }
</script>

<div role="group" aria-label={t("search.hints")}>
  {#each CHIPS as [term, label] (term)}
    <button aria-pressed={words.includes(term)} onclick={() => toggle(term)}>{t(label)}</button>
  {/each}
</div>
{#each view.problems.slice(0, 3) as { kind, text }, index (index)}
  <p role="status">{t(`search.problem.${kind}`, { text, max: SEARCH_CHARACTERS_MAX })}</p>
{/each}
{#if view.list.isPending}<p role="status">{t("search.pending")}</p>{/if}

<style>
  p {
    padding: var(--space-2) var(--space-4);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  div {
    display: flex;
    gap: var(--space-2);
    overflow-x: auto;
    padding: var(--space-2) var(--space-4);
    border-block-end: 1px solid var(--line);
  }
  button {
    padding: 3px var(--space-3);
    border: 1px solid var(--line);
    border-radius: var(--radius-round);
    font-size: var(--text-s);
    white-space: nowrap;
  }
  button:hover {
    background: var(--hover);
  }
  button[aria-pressed="true"] {
    border-color: transparent;
    background: var(--selected);
    font-weight: 600;
  }
</style>
