<!-- Text that others wrote, with its addresses as links. -->
<script lang="ts">
  import { links } from "../mail/plainText";
  import { visible } from "../text";

  let { text }: { text: string } = $props();
</script>

<p dir="auto">
  {#each links(visible(text)) as piece, index (index)}
    {#if piece.href}<a href={piece.href} target="_blank" rel="noopener noreferrer">{piece.text}</a
      >{:else}{piece.text}{/if}
  {/each}
</p>

<style>
  p {
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
