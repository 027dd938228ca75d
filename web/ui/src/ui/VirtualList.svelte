<!-- A list of any length that renders only the rows on screen. All rows have the same height; some have a heading above. -->
<script lang="ts">
  import { onMount, tick, untrack, type Snippet } from "svelte";
  import { afterPaint } from "./afterPaint";
  import {
    HEADING_PX,
    keepPlace,
    OVERSCAN,
    scrollTo,
    topOf,
    visibleRows,
    type Viewport,
  } from "./virtualRows";

  interface Props {
    count: number;
    rowHeight: number;
    label: string;
    /** By the index of the row below, in ascending order. */
    headings?: Map<number, string>;
    row: Snippet<[index: number]>;
    /** Called with the first and last row on screen. */
    onrange: (first: number, last: number) => void;
  }
  let { count, rowHeight, label, headings, row, onrange }: Props = $props();
  /** `null` once the list has left the page, as when another folder is opened. */
  let scroller: HTMLElement | null;
  let height = $state(0);
  let scrollTop = $state(0);
  let overscan = $state(0);
  const sizes = $derived({ count, rowHeight, height, headed: [...(headings?.keys() ?? [])] });
  const viewport = $derived({ ...sizes, scrollTop });
  const shown = $derived(visibleRows(viewport, overscan));
  const indexes = $derived(Array.from({ length: shown.last - shown.first + 1 }, (_, at) => shown.first + at));

  onMount(() => void afterPaint().then(() => (overscan = OVERSCAN)));
  $effect(() => {
    if (height > 0) onrange(shown.first, Math.max(shown.first, shown.last));
  });
  // The last scroll event may be a frame old, and once the rows have changed the browser may have cut the position.
  $effect.pre(() => {
    if (sizes.height > 0 && scroller) scrollTop = scroller.scrollTop;
  });
  let before: Omit<Viewport, "scrollTop"> | undefined;
  $effect(() => {
    const old = before;
    before = sizes;
    untrack(() => {
      const wanted = old ? keepPlace({ ...old, scrollTop }, viewport) : scrollTop;
      if (scroller && Math.abs(wanted - scrollTop) >= 1) scroller.scrollTop = scrollTop = wanted;
    });
  });

  /** Scrolls to a row and focuses its link. */
  export async function reveal(index: number, focus: boolean) {
    if (!scroller) return;
    scroller.scrollTop = scrollTop = scrollTo(index, viewport);
    await tick();
    if (focus)
      scroller
        ?.querySelector<HTMLElement>(`[aria-posinset="${index + 1}"] a`)
        ?.focus({ preventScroll: true });
  }
</script>

<div
  class="scroller"
  bind:this={scroller}
  bind:clientHeight={height}
  onscroll={(event) => (scrollTop = event.currentTarget.scrollTop)}
>
  <ul aria-label={label} style:height="{shown.height}px">
    {#each indexes as index (index)}
      {const heading = $derived(headings?.get(index))}
      <li
        aria-setsize={count}
        aria-posinset={index + 1}
        style:height="{rowHeight + (heading ? HEADING_PX : 0)}px"
        style:inset-block-start="{shown.offset + topOf(index, viewport)}px"
      >
        {#if heading}<h3 style:line-height="{HEADING_PX}px">{heading}</h3>{/if}
        {@render row(index)}
      </li>
    {/each}
  </ul>
</div>

<style>
  .scroller {
    flex: 1;
    min-height: 0;
    overflow-y: auto;
    overflow-anchor: none;
    overscroll-behavior: contain;
    contain: strict;
  }
  ul {
    position: relative;
  }
  li {
    position: absolute;
    inset-inline: 0;
    display: flex;
    flex-direction: column;
    contain: strict;
  }
  h3 {
    padding-inline: var(--space-4);
    background: var(--surface-2);
    box-shadow: inset 0 -1px var(--line);
    color: var(--ink-2);
    font: inherit;
    font-size: 0.75rem;
    font-weight: 600;
  }
  h3::first-letter {
    text-transform: uppercase;
  }
</style>
