<!-- An attendee's busy times on the days of the event, and whether the event collides with them. -->
<script lang="ts">
  import { addDays } from "../days";
  import { clockText } from "../format";
  import { availability } from "../server";
  import { t } from "../text";
  import { instant, wallTime } from "../zone";
  import { intervalOf, verdict, type Interval } from "./busy";

  let { email, wanted, own }: { email: string; wanted: Interval; own?: Interval } = $props();
  const dayAt = (time: number) => wallTime(new Date(time)).slice(0, 10);
  const start = $derived(instant(dayAt(wanted[0])).getTime());
  const end = $derived(instant(addDays(dayAt(Math.max(wanted[0], wanted[1] - 1)), 1)).getTime());
  /** `null`: the node does not tell. */
  let busy: Interval[] | null | undefined = $state.raw();
  const result = $derived(busy && verdict(busy, wanted, own));

  $effect(() => {
    let isCurrent = true;
    busy = undefined;
    void availability(email, new Date(start), new Date(end)).then((list) => {
      if (isCurrent) busy = list && list.map(intervalOf);
    });
    return () => (isCurrent = false);
  });

  const percent = (time: number) => Math.min(100, Math.max(0, ((time - start) / (end - start)) * 100));
  const inset = ([from, to]: Interval) => `${percent(from)}% ${100 - percent(to)}%`;
  const text = (period: Interval) => period.map((time) => clockText(wallTime(new Date(time)))).join(" – ");
</script>

<div class="availability">
  {#if busy}
    <div
      class="day"
      role="img"
      aria-label={`${t(busy.length > 0 ? "calendar.busy" : "calendar.free")} ${busy.map(text).join(", ")}`}
    >
      {#each busy as period, index (index)}
        <span class="period" style:inset-inline={inset(period)} title={text(period)}></span>
      {/each}
      <span class="wanted" style:inset-inline={inset(wanted)}></span>
    </div>
    <small class={result}>{result && t(`calendar.${result}`)}</small>
  {:else if busy === null}
    <small>{t("calendar.noAvailability")}</small>
  {/if}
</div>

<style>
  .availability {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-height: 19px;
  }
  .day {
    position: relative;
    flex: 1;
    height: 10px;
    border-radius: 3px;
    background: linear-gradient(to right, var(--raised) 1px, var(--line) 1px) 0 / 25%;
  }
  span {
    position: absolute;
    inset-block: 0;
  }
  .period {
    background: var(--line-strong);
  }
  .wanted {
    inset-block: -3px;
    border: 2px solid var(--accent-ink);
    border-radius: 3px;
    pointer-events: none;
  }
  small {
    min-width: 64px;
    color: var(--ink-3);
    font-size: var(--text-s);
  }
  .busy {
    color: var(--danger);
  }
  .free {
    color: var(--good);
  }
</style>
