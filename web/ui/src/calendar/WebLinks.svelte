<!-- The links of an event, calls first. Others wrote them, so each names its host. -->
<script lang="ts">
  import { visible } from "../text";
  import { t } from "./text";
  import type { WebLink } from "./types";

  /** `withCall` adds a call that only the place or the description names. */
  const { links }: { links: WebLink[] } = $props();
</script>

{#if links.length > 0}
  <ul>
    {#each links as { url, title, isCall }, index (index)}
      {const host = $derived(URL.parse(url)?.host)}
      {const name = $derived(visible(title ?? ""))}
      <li>
        <a href={url} class={{ call: isCall }} target="_blank" rel="noopener noreferrer">
          {#if isCall}{t("calendar.join")}{:else}<bdi>{name || visible(url)}</bdi>{/if}
        </a>
        {#if isCall || name}<small>{host}</small>{/if}
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: var(--space-2);
  }
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    gap: 0 var(--space-2);
  }
  a {
    max-width: 100%;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .call {
    padding: var(--space-1) var(--space-4);
    border-radius: var(--radius);
    background: var(--accent);
    color: var(--on-accent);
    font-weight: 500;
    text-decoration: none;
  }
  .call:hover {
    background: var(--accent-hover);
  }
  small {
    color: var(--ink-3);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
</style>
