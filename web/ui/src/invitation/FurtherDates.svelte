<!-- The dates of a message beside its first one: moved and cancelled occurrences, and further events. -->
<script lang="ts">
  import { visible } from "../text";
  import { exceptionText, nextExceptions, timesText } from "./format";
  import type { Invitation } from "./invitation";
  import { t } from "./text";

  let { invitation, received }: { invitation: Invitation; received: Date } = $props();
  /** A season's timetable would push the buttons out of sight. */
  const ROWS_MAX = 5;
  const { exceptions = [], others = [] } = $derived(invitation);
</script>

{#snippet list(label: string, rows: string[], total: number)}
  <div>
    <p>{label}</p>
    <ul aria-label={label}>
      {#each rows as row, index (index)}<li dir="auto">{row}</li>{/each}
    </ul>
    {#if total > rows.length}<p>{t("invitation.more", { count: total - rows.length })}</p>{/if}
  </div>
{/snippet}

{#if exceptions.length > 0}
  {const rows = $derived(nextExceptions(exceptions, received, ROWS_MAX).map(exceptionText))}
  {@render list(t("invitation.exceptions"), rows, exceptions.length)}
{/if}
{#if others.length > 0}
  {const rows = $derived(
    others
      .slice(0, ROWS_MAX)
      .map((other) => `${visible(other.summary) || t("mail.noSubject")} · ${timesText(other)}`),
  )}
  {@render list(t("invitation.others"), rows, others.length)}
{/if}

<style>
  div {
    margin-block-start: var(--space-2);
    font-size: var(--text-s);
  }
  p {
    color: var(--ink-2);
  }
  ul {
    margin: 0;
    padding-inline-start: var(--space-4);
    list-style: disc;
  }
</style>
