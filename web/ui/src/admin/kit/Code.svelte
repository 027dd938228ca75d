<!-- A command or value to be copied. -->
<script lang="ts">
  import Copy from "./Copy.svelte";

  let { text, label }: { text: string; label?: string } = $props();
</script>

<div><code class="mono">{text}</code><Copy {text} {label} /></div>

<style>
  div {
    display: flex;
    align-items: start;
    gap: var(--space-2);
    padding-inline-start: var(--space-3);
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--surface-2);
  }
  code {
    flex: 1;
    align-self: center;
    padding-block: var(--space-2);
    white-space: pre-wrap;
    user-select: all;
  }
</style>
