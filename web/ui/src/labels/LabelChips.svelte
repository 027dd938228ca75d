<!-- The labels of a conversation, for a flex container. -->
<script lang="ts">
  import type { Label } from "./labels.svelte";

  let { labels, max = Infinity }: { labels: Label[]; max?: number } = $props();
  const rest = $derived(labels.slice(max).map(({ name }) => name));
</script>

{#each labels.slice(0, max) as { keyword, name, colour } (keyword)}
  <bdi title={name} style:--colour="var(--label-{colour})">{name}</bdi>
{/each}
{#if rest.length > 0}<bdi class="rest" title={rest.join(", ")}>+{rest.length}</bdi>{/if}

<style>
  bdi {
    overflow: hidden;
    padding-inline: 6px;
    border-radius: var(--radius-s);
    background: color-mix(in srgb, var(--colour, var(--label-grey)) 28%, var(--surface));
    color: var(--ink);
    font-size: 0.75rem;
    line-height: 18px;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .rest {
    flex: none;
  }
</style>
