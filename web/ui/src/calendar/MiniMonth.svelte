<!-- A small month for going to a day. Arrow keys move by days and weeks. -->
<script lang="ts">
  import ChevronLeft from "@lucide/svelte/icons/chevron-left";
  import ChevronRight from "@lucide/svelte/icons/chevron-right";
  import { tick } from "svelte";
  import IconButton from "../ui/IconButton.svelte";
  import { addDays, daysOf, monthStart, periodOf, weekdayOf, weekStart } from "./days";
  import { dateText, weekdayText } from "./format";
  import { goTo, shown } from "./navigation";
  import { t } from "./text";
  import { today } from "./zone";

  const STEPS: Record<string, number> = { ArrowLeft: -1, ArrowRight: 1, ArrowUp: -7, ArrowDown: 7 };
  const here = $derived(shown());
  const marked = $derived(periodOf(here.view === "week" ? "week" : "day", here.day));
  /** The day that the Tab key reaches; its month is shown. */
  let cursor = $derived(here.day);
  const first = $derived(weekStart(monthStart(cursor)));
  const days = $derived(daysOf({ start: first, end: addDays(first, 42) }));
  const now = $derived.by(() => (void here, today()));
  let element: HTMLElement;

  async function press(event: KeyboardEvent) {
    if (!(event.key in STEPS) || event.altKey) return;
    event.preventDefault();
    cursor = addDays(cursor, STEPS[event.key]);
    await tick();
    element.querySelector<HTMLElement>('[tabindex="0"]')?.focus();
  }
</script>

<div class="head">
  <span aria-live="polite">{dateText(cursor, { month: "long", year: "numeric" })}</span>
  <IconButton label={t("calendar.previousMonth")} onclick={() => (cursor = monthStart(cursor, -1))}>
    <ChevronLeft size={16} />
  </IconButton>
  <IconButton label={t("calendar.nextMonth")} onclick={() => (cursor = monthStart(cursor, 1))}>
    <ChevronRight size={16} />
  </IconButton>
</div>
<div class="days" role="group" aria-label={t("calendar.goTo")} bind:this={element}>
  {#each days.slice(0, 7).map(weekdayOf) as weekday (weekday)}
    <span aria-hidden="true">{weekdayText(weekday, "narrow")}</span>
  {/each}
  {#each days as day, index (index)}
    <button
      class={{
        other: day.slice(0, 7) !== cursor.slice(0, 7),
        marked: day >= marked.start && day < marked.end,
      }}
      aria-current={day === now ? "date" : undefined}
      aria-label={dateText(day, { dateStyle: "full" })}
      tabindex={day === cursor ? 0 : -1}
      onkeydown={press}
      onclick={() => goTo(day)}
    >
      {Number(day.slice(8))}
    </button>
  {/each}
</div>

<style>
  .head {
    --control: 28px;
    display: flex;
    align-items: center;
    padding-inline-start: var(--space-2);
    font-size: var(--text-s);
    font-weight: 600;
  }
  .head span {
    flex: 1;
  }
  .days {
    display: grid;
    grid-template-columns: repeat(7, 1fr);
    gap: 1px;
    margin-block-end: var(--space-2);
    font-size: 12px;
    line-height: 26px;
    text-align: center;
  }
  .days span,
  .other {
    color: var(--ink-3);
  }
  .days button {
    border-radius: var(--radius-s);
    outline-offset: -1px;
    text-align: center;
  }
  .days button:not(.other) {
    font-weight: 600;
  }
  .days button:hover,
  .marked {
    background: var(--selected);
  }
  .days button[aria-current] {
    background: var(--accent);
    color: var(--on-accent);
  }
</style>
