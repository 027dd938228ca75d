<!-- A box above a message's text that explains some of its parts. -->
<script lang="ts">
  import type { Component, Snippet } from "svelte";
  import type { BodyPart } from "../jmap/client";

  interface Props {
    Icon: Component<{ size: number }>;
    isWarning?: boolean;
    /** The part that it stands for. */
    part?: BodyPart;
    children: Snippet;
  }
  let { Icon, isWarning = false, part, children }: Props = $props();
</script>

<div role="note" class={["notice", { warning: isWarning }]} data-blobs={part?.blobId}>
  <Icon size={16} />
  <div>{@render children()}</div>
</div>

<style>
  .notice {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-3);
    margin: 0 var(--space-4) var(--space-3);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--surface-2);
    color: var(--ink-2);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .warning {
    background: var(--notice-back);
    color: var(--notice-ink);
  }
  .notice > :global(svg) {
    margin-block-start: 2px;
  }
  .notice :global(a) {
    color: inherit;
    text-decoration: underline;
  }
</style>
