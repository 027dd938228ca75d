<!-- Entries as a list by day: the agenda, and the results of a search. -->
<script lang="ts">
  import { visible } from "../text";
  import { placeOf } from "./editor/form";
  import { openEntry, type Entry } from "./entries";
  import { dateText, doubtText, timesOn } from "./format";
  import type { Day } from "./types";
  import { today } from "./zone";

  interface Props {
    days: [Day, Entry[]][];
    /** Shown without days. */
    empty: string;
    /** A further line of an entry. */
    note?: (entry: Entry) => string;
  }
  let { days, empty, note }: Props = $props();
  const year = (day: Day) => (day.slice(0, 4) === today().slice(0, 4) ? undefined : "numeric");
</script>

<div class="agenda">
  {#each days as [day, entries] (day)}
    <section>
      <h3 class={{ today: day === today() }}>
        {dateText(day, { weekday: "long", day: "numeric", month: "long", year: year(day) })}
      </h3>
      <ul>
        {#each entries as entry (entry.key)}
          {const more = $derived(
            [doubtText(entry.doubt), visible(placeOf(entry.event ?? {})), note?.(entry)]
              .filter(Boolean)
              .join(" · "),
          )}
          <li>
            <button data-entry={entry.key} style:--color={entry.color} onclick={() => openEntry(entry)}>
              <span class="time">{timesOn(day, entry)}</span>
              <span class="text {entry.doubt ?? ''}">
                <bdi>{entry.title}</bdi>
                {#if more}<small><bdi>{more}</bdi></small>{/if}
              </span>
            </button>
          </li>
        {/each}
      </ul>
    </section>
  {:else}
    <p role="status">{empty}</p>
  {/each}
</div>

<style>
  .agenda {
    height: 100%;
    overflow-y: auto;
    padding-block-end: 88px;
  }
  section {
    display: grid;
    grid-template-columns: 220px minmax(0, 1fr);
    padding: var(--space-2) var(--space-4);
    border-block-start: 1px solid var(--line);
  }
  h3 {
    padding: 6px var(--space-2) 6px 0;
    font-size: var(--text-m);
    font-weight: 600;
  }
  .today {
    color: var(--accent-ink);
  }
  button {
    display: grid;
    grid-template-columns: 150px minmax(0, 1fr);
    align-items: center;
    width: 100%;
    padding: 6px var(--space-2);
    border-radius: var(--radius);
  }
  button:hover {
    background: var(--hover);
  }
  .time,
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
    font-variant-numeric: tabular-nums;
  }
  .text {
    padding-inline-start: var(--space-3);
    overflow: hidden;
    border-inline-start: 3px solid var(--color);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  small {
    margin-inline-start: var(--space-2);
  }
  .unanswered {
    border-inline-start-style: dotted;
  }
  :is(.cancelled, .declined) > bdi {
    color: var(--ink-3);
    text-decoration: line-through;
  }
  p {
    padding: 20vh var(--space-5) 0;
    color: var(--ink-3);
    text-align: center;
  }
  @media (width < 760px) {
    section {
      display: block;
    }
    button {
      grid-template-columns: 100px minmax(0, 1fr);
      min-height: 44px;
      padding: var(--space-1) 0;
    }
    small {
      display: block;
      margin: 0;
      overflow: hidden;
      text-overflow: ellipsis;
    }
  }
</style>
