<!-- A text of an event, with its links. -->
<script lang="ts">
  import { links } from "../mail/plainText";
  import { visible } from "../text";
  import { compose } from "../views/onDemand";

  let { text }: { text: string } = $props();

  function follow(event: MouseEvent, href: string) {
    if (!href.startsWith("mailto:")) return;
    event.preventDefault();
    void compose({ kind: "mailto", href });
  }
</script>

{#each links(visible(text)) as piece (piece)}{@const { href } = piece}{#if href}<a
      {href}
      target="_blank"
      rel="noopener noreferrer"
      onclick={(event) => follow(event, href)}>{piece.text}</a
    >{:else}{piece.text}{/if}{/each}
