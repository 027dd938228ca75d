<!-- Offers to leave the mailing list that a conversation came from. -->
<script lang="ts">
  import MailX from "@lucide/svelte/icons/mail-x";
  import type { Conversation } from "../mail/conversation.svelte";
  import { t } from "../text";

  let { conversation }: { conversation: Conversation } = $props();
  const email = $derived(
    conversation.messages.findLast((message) =>
      message["header:List-Unsubscribe:asURLs"]?.some((url) => /^(https?|mailto):/i.test(url)),
    ),
  );
  let isAsking = $state(false);
</script>

{#if email}
  <button onclick={() => (isAsking = true)}>
    <MailX size={16} />{t(email.keywords.$unsubscribed ? "unsubscribe.done" : "unsubscribe.action")}
  </button>
  {#if isAsking}
    {#await import("../unsubscribe/UnsubscribeDialog.svelte") then { default: UnsubscribeDialog }}
      <UnsubscribeDialog {email} close={() => (isAsking = false)} />
    {/await}
  {/if}
{/if}

<style>
  button {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    margin-block: calc(-1 * var(--space-2)) var(--space-2);
    padding: var(--space-2) var(--space-1);
    color: var(--accent-ink);
    font-size: var(--text-s);
    font-weight: 600;
  }
  button:hover {
    text-decoration: underline;
  }
  @media print {
    button {
      display: none;
    }
  }
</style>
