<!-- Warns of a message whose author's domain does not answer for it. -->
<script lang="ts">
  import ShieldAlert from "@lucide/svelte/icons/shield-exclamation-point";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { readVerdict } from "../mail/verdict";
  import { t } from "../text";

  let { email }: { email: FullEmail } = $props();
</script>

{#await readVerdict(email) then verdict}
  {#if verdict?.kind === "forged"}
    <p role="note">
      <ShieldAlert size={16} />
      <span>{t("verdict.forged", { domain: verdict.domain })}</span>
    </p>
  {/if}
{:catch}<!-- The message is shown without it. -->{/await}

<style>
  p {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    margin: 0 var(--space-4) var(--space-3);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--danger-back);
    color: var(--danger);
    font-size: var(--text-s);
  }
  p :global(svg) {
    flex: none;
  }
  span {
    overflow-wrap: anywhere;
  }
</style>
