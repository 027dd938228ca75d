<!-- The labels below the subject of the open conversation. -->
<script lang="ts">
  import type { EmailSummary } from "../jmap/types";
  import { emails } from "../mail/emails.svelte";
  import LabelChips from "./LabelChips.svelte";
  import { labelsOf } from "./labels.svelte";

  let { messages }: { messages: EmailSummary[] } = $props();
  const labels = $derived(labelsOf(messages.map((email) => emails.get(email.id) ?? email)));
</script>

{#if labels.length > 0}<p><LabelChips {labels} /></p>{/if}

<style>
  p {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-1);
    margin: calc(-1 * var(--space-2)) var(--space-1) var(--space-3);
  }
</style>
