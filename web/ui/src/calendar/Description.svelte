<!-- A description that others wrote, plain or in HTML, as text with its links. -->
<script lang="ts">
  import { compose } from "../views/onDemand";
  import { piecesOf } from "./description";

  const { text }: { text: string } = $props();

  function follow(event: MouseEvent, href: string) {
    // The composer would open behind a modal dialog.
    if (!href.startsWith("mailto:") || (event.target as Element).closest("dialog")) return;
    event.preventDefault();
    void compose({ kind: "mailto", href });
  }
</script>

<p dir="auto">
  {#each piecesOf(text) as piece, index (index)}
    {const { href } = $derived(piece)}
    {#if href}<a
        {href}
        title={href}
        target="_blank"
        rel="noopener noreferrer"
        onclick={(event) => follow(event, href)}
      >
        {piece.text}
      </a>{:else}{piece.text}{/if}
  {/each}
</p>

<style>
  p {
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
