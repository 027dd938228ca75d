<!-- A highlighted message, perhaps with buttons. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { TONE_ICONS, type Tone } from "./tone";

  let { tone = "info", children, actions }: { tone?: Tone; children: Snippet; actions?: Snippet } = $props();
  const Icon = $derived(TONE_ICONS[tone]);
</script>

<div class="notice tone-{tone}" role={tone === "bad" ? "alert" : "status"}>
  <Icon size={18} color="var(--tone)" />
  <div class="text">{@render children()}</div>
  {#if actions}<div class="inline">{@render actions()}</div>{/if}
</div>

<style>
  .notice {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: end;
    gap: var(--space-2) var(--space-3);
    padding: var(--space-3) var(--space-4);
    border-radius: var(--radius);
    background: var(--tone-back);
  }
  .text {
    flex: 1 1 190px;
    overflow-wrap: anywhere;
  }
</style>
