<!-- Plain text of a message: text nodes only, with links, quotes folded, and the pictures between its texts. -->
<script lang="ts">
  import { SvelteSet } from "svelte/reactivity";
  import { jmap } from "../jmap/client";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { unflow } from "../mail/flowed";
  import { hasPreview } from "../mail/parts";
  import { links } from "../mail/plainText";
  import { isForward, structure, type Block } from "../reading/blocks";
  import { inFixedWidth, outerBlob, toggle } from "../reading/looks";
  import { printing } from "../reading/printing.svelte";
  import QuoteToggle from "../reading/QuoteToggle.svelte";
  import { t } from "../text";
  import { compose } from "./onDemand";

  let { email }: { email: FullEmail } = $props();
  const values = $derived(email.textBody.map((part) => email.bodyValues[part.partId ?? ""]).filter(Boolean));
  const parts = $derived(
    email.textBody.map((part) => {
      const value = email.bodyValues[part.partId ?? ""];
      return { part, blocks: structure(unflow(value?.value ?? "", part), !isForward(email.subject)) };
    }),
  );
  /** The indexes of the parts whose quote is shown. */
  const unfolded = new SvelteSet<number>();
  /** More bars would leave no room for the text on a phone. */
  const BARS_MAX = 8;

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
        onclick={(event) => follow(event, piece.href!)}
      >
        {piece.text}
      </a>{:else}{piece.text}{/if}{/each}
{/snippet}

{#snippet paragraphs(blocks: Block[])}
  {#each blocks as { text: value, depth, isFixed }}
    <!-- svelte-ignore a11y_no_noninteractive_tabindex (a region that scrolls must be reachable by keyboard) -->
    <p
      dir="auto"
      class={{ quoted: depth > 0, fixed: isFixed }}
      style:--bars={Math.min(depth, BARS_MAX)}
      tabindex={isFixed ? 0 : undefined}
    >
      {@render text(value)}
    </p>
  {/each}
{/snippet}

<div class={["text", { mono: inFixedWidth.has(outerBlob(email)) }]}>
  {#each parts as { part, blocks: [above, quote, below] }, index}
    {#if hasPreview(part)}
      <!-- One that cannot be shown is among the attachments like the others. -->
      <img
        src={jmap.blobUrl(part.blobId!, part.name ?? "", part.type, true)}
        alt={part.name ?? ""}
        loading="lazy"
        onerror={(event) => event.currentTarget.remove()}
      />
    {/if}
    {@render paragraphs(above)}
    {#if quote.length > 0}
      <QuoteToggle isOpen={unfolded.has(index)} onclick={() => toggle(unfolded, index)} />
      {#if unfolded.has(index) || printing.isActive}{@render paragraphs(quote)}{/if}
    {/if}
    {@render paragraphs(below)}
  {/each}
  {#if values.some((value) => value.isTruncated)}<p class="note">{t("reader.truncated")}</p>{/if}
</div>

<style>
  .text {
    padding: 0 var(--space-4) var(--space-4);
    line-height: 1.55;
  }
  p {
    max-width: 76ch;
    margin-block-end: var(--space-3);
    overflow-wrap: anywhere;
    unicode-bidi: plaintext;
    white-space: pre-wrap;
  }
  img {
    display: block;
    max-width: 100%;
    max-height: 70vh;
    margin-block-end: var(--space-3);
    border-radius: var(--radius);
  }
  .mono p,
  .fixed {
    max-width: none;
    font-family: var(--font-mono);
    font-size: var(--text-s);
  }
  @media screen {
    .fixed {
      overflow-x: auto;
      white-space: pre;
    }
  }
  /* One bar for each level. */
  .quoted {
    --indent: calc(var(--bars) * var(--space-3));
    padding-inline-start: var(--indent);
    background: repeating-linear-gradient(
        var(--inward, 90deg),
        var(--line-strong) 0 2px,
        transparent 0 var(--space-3)
      )
      0 / var(--indent) no-repeat local;
    color: var(--ink-2);
    print-color-adjust: exact;
  }
  .quoted:dir(rtl) {
    --inward: -90deg;
    background-position: 100%;
  }
  .note {
    color: var(--ink-3);
    font-style: italic;
  }
</style>
