<!-- Plain text of a message: text nodes only, with links, quotes folded, and the pictures between its texts. -->
<script lang="ts">
  import { jmap } from "../jmap/client";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { hasPreview } from "../mail/parts";
  import { links, quotedBlocks } from "../mail/plainText";
  import { t } from "../text";
  import { compose } from "./onDemand";

  let { email }: { email: FullEmail } = $props();
  const values = $derived(email.textBody.map((part) => email.bodyValues[part.partId ?? ""]).filter(Boolean));
  const parts = $derived(
    email.textBody.map((part) => {
      const value = email.bodyValues[part.partId ?? ""];
      return { part, blocks: value ? quotedBlocks(value.value) : [] };
    }),
  );
  /** A message that is only a quote would look empty. */
  const folds = $derived(parts.some(({ blocks }) => blocks.some((block) => !block.isQuoted)));

  function follow(event: MouseEvent, href: string) {
    if (!href.startsWith("mailto:")) return;
    event.preventDefault();
    void compose({ kind: "mailto", href });
  }
</script>

{#snippet text(value: string)}
  {#each links(value) as piece}{#if piece.href}<a
        href={piece.href}
        target="_blank"
        rel="noopener noreferrer"
        onclick={(event) => follow(event, piece.href!)}>{piece.text}</a
      >{:else}{piece.text}{/if}{/each}
{/snippet}

<div class="text">
  {#each parts as { part, blocks }}
    {#if hasPreview(part)}
      <!-- One that cannot be shown is among the attachments like the others. -->
      <img
        src={jmap.blobUrl(part.blobId!, part.name ?? "", part.type, true)}
        alt={part.name ?? ""}
        loading="lazy"
        onerror={(event) => event.currentTarget.remove()}
      />
    {/if}
    {#each blocks as block}
      {#if block.isQuoted && folds}
        <details>
          <summary aria-label={t("reader.quoteShow")} title={t("reader.quoteShow")}>•••</summary>
          <p dir="auto">{@render text(block.text)}</p>
        </details>
      {:else}
        <p dir="auto">{@render text(block.text)}</p>
      {/if}
    {/each}
  {/each}
  {#if values.some((value) => value.isTruncated)}<p class="note">{t("reader.truncated")}</p>{/if}
</div>

<style>
  .text {
    max-width: 76ch;
    padding: 0 var(--space-4) var(--space-4);
    line-height: 1.55;
  }
  p {
    margin-block-end: var(--space-3);
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
  img {
    display: block;
    max-width: 100%;
    max-height: 70vh;
    margin-block-end: var(--space-3);
    border-radius: var(--radius);
  }
  summary {
    display: inline-block;
    padding: 0 var(--space-2);
    border-radius: var(--radius-round);
    background: var(--hover);
    color: var(--ink-2);
    cursor: pointer;
    font-size: 0.7rem;
    line-height: 18px;
    list-style: none;
  }
  summary::-webkit-details-marker {
    display: none;
  }
  details p {
    margin-block: var(--space-2);
    padding-inline-start: var(--space-3);
    border-inline-start: 3px solid var(--line);
    color: var(--ink-2);
  }
  .note {
    color: var(--ink-3);
    font-style: italic;
  }
</style>
