<!-- One timeline through all nodes for each message, the latest message first. -->
<script lang="ts">
  import { locale, mediumDate, visible } from "../../text";
  import type { Schema } from "./api";
  import Badge from "./Badge.svelte";
  import Notice from "./Notice.svelte";
  import { common, t } from "./text";
  import { TONE_ICONS, type Tone } from "./tone";

  let { report }: { report: Schema["TraceReport"] } = $props();
  const ids = $derived([...new Set(report.events.map(({ id }) => id))].reverse());
  const day = (at: string) => new Date(at).toLocaleDateString(locale(), { day: "numeric", month: "short" });

  function toneOf({ event, details: { verdict = "", reply = "" } }: Schema["TraceItem"]): Tone | null {
    if (/^(Delivered|Relayed)/.test(verdict) || event.startsWith("in the mailbox")) return "good";
    if (/^(Later|Soon)/.test(verdict) || reply.startsWith("4") || /junk|quarantine|failed/.test(event))
      return "warning";
    return verdict.startsWith("Refused") || /refused|rejected|discarded|aborted/.test(event) ? "bad" : null;
  }
</script>

{#if report.missing.length > 0}
  <Notice tone="warning">{common("missingNodes", { nodes: report.missing.join("; ") })}</Notice>
{/if}
{#each ids as id (id)}
  {const events = $derived(report.events.filter((event) => event.id === id))}
  {const envelope = $derived(events.find(({ details }) => details.from && details.to)?.details)}
  <article>
    <p><strong>{envelope ? visible(`${envelope.from} → ${envelope.to}`) : t("message")}</strong></p>
    <p class="muted small">{mediumDate(events[0].at)} · <span class="mono">{id}</span></p>
    <ol>
      {#each events as event, index (index)}
        {const tone = $derived(toneOf(event))}
        {const Icon = $derived(tone && TONE_ICONS[tone])}
        <li class="tone-{tone ?? 'plain'}">
          <span class="mark">
            {#if Icon}<Icon size={20} />{:else}<i></i>{/if}
          </span>
          <time class="muted small" datetime={event.at}>
            {day(event.at) === day(events[0].at) ? "" : day(event.at)}
            {new Date(event.at).toLocaleTimeString(locale())}
          </time>
          <span><Badge tone="info">{event.node}</Badge></span>
          <p lang="en">{visible(event.text || event.event)}</p>
        </li>
      {/each}
    </ol>
  </article>
{/each}

<style>
  article + article {
    padding-block-start: var(--space-4);
    border-block-start: 1px solid var(--line);
  }
  ol {
    display: grid;
    grid-template-columns: 20px auto auto minmax(0, 1fr);
    column-gap: var(--space-3);
    margin-block-start: var(--space-3);
  }
  li {
    position: relative;
    display: grid;
    grid-column: 1 / -1;
    grid-template-columns: subgrid;
    padding-block-end: var(--space-4);
  }
  li:not(:last-child)::before {
    content: "";
    position: absolute;
    inset-block: 22px 0;
    inset-inline-start: 9px;
    width: 2px;
    background: var(--line);
  }
  .mark {
    display: grid;
    place-items: center;
    height: 22px;
    color: var(--tone);
  }
  i {
    width: 10px;
    height: 10px;
    border-radius: 50%;
    background: var(--tone);
  }
  time {
    font-variant-numeric: tabular-nums;
    line-height: 22px;
  }
  li p::first-letter {
    text-transform: uppercase;
  }
  @media (width < 760px) {
    li p {
      grid-column: 2 / -1;
    }
  }
</style>
