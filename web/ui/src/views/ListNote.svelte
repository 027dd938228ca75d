<!-- A remark about a folder, above its list. -->
<script lang="ts">
  import type { Snippet } from "svelte";

  let { children }: { children: Snippet } = $props();
</script>

<p>{@render children()}</p>

<style>
  p {
    padding: var(--space-2) var(--space-4);
    border-block-end: 1px solid var(--line);
    color: var(--ink-2);
    font-size: var(--text-s);
  }
</style>
