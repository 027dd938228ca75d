<!-- An invitation among the other events of its day, with those marked that are in its way. -->
<script lang="ts">
  import TriangleAlert from "@lucide/svelte/icons/triangle-exclamation-point";
  import { calendars, colorOf } from "../calendar/calendars.svelte";
  import { visible } from "../text";
  import type { Entry } from "./conflicts";
  import { entryTimes } from "./format";
  import { t } from "./text";

  let { entries }: { entries: Entry[] } = $props();
  const ROWS_MAX = 8;
  const invited = $derived(entries.find(({ event }) => !event)!);
  const conflicts = $derived(entries.filter(({ isConflict }) => isConflict));
  /** Of a crowded day: the conflicts, then what is nearest. */
  const shown = $derived.by(() => {
    const distance = ({ start }: Entry) => Math.abs(start.getTime() - invited.start.getTime());
    const nearest = [...entries].sort((one, other) => distance(one) - distance(other));
    const chosen = [...new Set([invited, ...conflicts, ...nearest])].slice(0, ROWS_MAX);
    return entries.filter((entry) => chosen.includes(entry));
  });
</script>

<div>
  {#if conflicts.length > 0}
    <p class="conflicts">
      <TriangleAlert size={15} />{t("invitation.conflicts", { count: conflicts.length })}
    </p>
  {:else}
    <p>{t(entries.length > 1 ? "invitation.day" : "invitation.nothingElse")}</p>
  {/if}
  {#if entries.length > 1}
    <ul aria-label={t("invitation.day")}>
      {#each shown as entry (entry)}
        {const { event, title, isConflict, isAbsent } = $derived(entry)}
        <li
          class={{ invited: !event, absent: isAbsent }}
          style:--color={event ? colorOf(calendars.of(event)) : "var(--accent)"}
        >
          <span class="time">{entryTimes(entry, invited)}</span>
          <bdi>{visible(title) || t("mail.noSubject")}</bdi>
          {#if isConflict}<strong>{t("invitation.conflict")}</strong>{/if}
          {#if isAbsent}<span class="tag">{t("invitation.notEntered")}</span>{/if}
        </li>
      {/each}
    </ul>
  {/if}
  {#if shown.length < entries.length}
    <p>{t("invitation.more", { count: entries.length - shown.length })}</p>
  {/if}
</div>

<style>
  div {
    display: grid;
    gap: var(--space-1);
    margin-block-start: var(--space-3);
    padding-block-start: var(--space-3);
    border-block-start: 1px solid var(--line);
    font-size: var(--text-s);
  }
  p,
  .tag,
  .time {
    color: var(--ink-2);
  }
  .conflicts {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
  .conflicts,
  strong {
    color: var(--danger);
    font-weight: 600;
  }
  ul {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr) auto;
    gap: 2px var(--space-3);
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li {
    grid-column: 1 / -1;
    display: grid;
    grid-template-columns: subgrid;
    padding: 2px var(--space-2);
    border-inline-start: 3px solid var(--color);
  }
  .invited {
    background: var(--selected);
    font-weight: 600;
  }
  .absent {
    border: 1px dashed var(--color);
    padding-inline-start: calc(var(--space-2) + 2px);
    background: none;
    font-weight: 400;
  }
  strong,
  .tag {
    text-align: end;
  }
  bdi {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  @media print {
    div {
      display: none;
    }
  }
</style>
