<!-- The text of a message without formatting. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { t } from "../text";
  import type { Composer, Field } from "./composer.svelte";
  import QuoteButton from "./QuoteButton.svelte";

  let { composer }: { composer: Composer } = $props();
  let area: HTMLTextAreaElement;

  onMount(() => {
    const field: Field = {
      read: () => composer.content.body,
      write: (body) => (composer.content.body = body),
      insert: (text) => {
        area.setRangeText(text, area.selectionStart, area.selectionEnd, "end");
        composer.content.body = area.value;
        area.focus();
      },
      insertImage: () => undefined,
      focus: () => area.focus(),
    };
    composer.field = field;
    composer.shown();
    if (composer.content.to.length > 0) area.focus();
    area.setSelectionRange(0, 0);
    return () => {
      if (composer.field === field) composer.field = null;
    };
  });
</script>

<div class="page">
  <textarea
    bind:this={area}
    dir="auto"
    bind:value={composer.content.body}
    aria-label={t("compose.text")}
    oninput={() => composer.touch()}></textarea>
  <QuoteButton {composer} />
</div>

<style>
  .page {
    display: flex;
    flex: 1;
    flex-direction: column;
    min-height: 0;
  }
  textarea {
    flex: 1;
    min-height: 0;
    padding: var(--space-4) var(--space-5);
    border: 0;
    background: transparent;
    font-family: var(--font-mono);
    font-size: 0.875rem;
    resize: none;
  }
  textarea:focus-visible {
    outline: none;
  }
  @media (max-width: 700px) {
    textarea {
      padding-inline: var(--space-4);
    }
  }
</style>
