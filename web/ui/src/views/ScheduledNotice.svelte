<!-- Says that a message has not left yet, and what deleting it does. -->
<script lang="ts">
  import CalendarClock from "@lucide/svelte/icons/calendar-clock";
  import type { EmailSummary } from "../jmap/client";
  import { emails } from "../mail/emails.svelte";
  import { isInTrash, scheduledOf } from "../mail/scheduled.svelte";
  import { mediumDate, t } from "../text";
  import { cancelScheduled, editScheduled } from "./onDemand";

  let { email }: { email: EmailSummary } = $props();
  const scheduled = $derived(scheduledOf(email.id));
  const isDeleted = $derived(isInTrash(emails.get(email.id) ?? email));
</script>

{#if scheduled}
  <p role="note">
    <CalendarClock size={16} />
    <span>
      {t(isDeleted ? "scheduled.deleted" : "scheduled.waits", { date: mediumDate(scheduled.sendAt) })}
    </span>
    {#if !isDeleted}
      <button onclick={() => editScheduled(scheduled)}>{t("scheduled.edit")}</button>
      <button onclick={() => cancelScheduled(scheduled)}>{t("scheduled.cancel")}</button>
    {/if}
  </p>
{/if}

<style>
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-3);
    margin: 0 var(--space-4) var(--space-3);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  p :global(svg) {
    flex: none;
  }
  span {
    flex: 1 1 16em;
  }
  button {
    padding: var(--space-1);
    font-weight: 600;
    text-decoration: underline;
    text-underline-offset: 2px;
  }
</style>
