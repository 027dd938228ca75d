<!-- The calendar: toolbar, the chosen view, dialogs and keys. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import { onMount, untrack } from "svelte";
  import { jmap } from "../jmap/client";
  import Button from "../ui/Button.svelte";
  import { preferences } from "../ui/preferences.svelte";
  import { isComposerComing } from "../views/onDemand";
  import { TYPING } from "../views/shortcuts";
  import { edit, newEvent, quickEvent, remove } from "./actions";
  import Agenda from "./Agenda.svelte";
  import { calendars, keyOf, onEventChanges } from "./calendars.svelte";
  import { daysTouched, periodOf, step } from "./days";
  import Details from "./Details.svelte";
  import { dialogs } from "./dialogs.svelte";
  import Editor from "./editor/Editor.svelte";
  import { byDay, entriesOf } from "./entries";
  import { titleOf } from "./format";
  import Grid from "./grid/Grid.svelte";
  import type { KEYS } from "./keys";
  import { OCCURRENCES_MAX } from "./limits";
  import { chooseView, goTo, shown } from "./navigation";
  import { periods } from "./periods.svelte";
  import RangeDialog from "./RangeDialog.svelte";
  import Results from "./Results.svelte";
  import { t } from "./text";
  import Toolbar from "./Toolbar.svelte";
  import type { Day, EventSummary } from "./types";
  import { displayZone, today } from "./zone";

  const { view, day, text } = $derived(shown());
  const wantedAt = (day: Day) => ({ ...periodOf(view, day), withPlaces: view === "agenda" });
  const wanted = $derived(wantedAt(day));
  const loaded = $derived(periods.events(wanted));
  /** They stay on screen while others load, as after a calendar was hidden. */
  let latest: EventSummary[] = [];
  const events = $derived.by(() => {
    latest = loaded ?? latest;
    return latest;
  });
  const entries = $derived(entriesOf(events, wanted));
  const unexpanded = $derived(events.filter((event) => event.isUnexpanded));
  const hasFailed = $derived(calendars.phase === "failed" || periods.hasFailed);

  onMount(() => {
    void retry();
    const stop = onEventChanges(() => void periods.refresh());
    return () => {
      stop();
      periods.pause();
      dialogs.shown = null;
      dialogs.question?.answer(null);
    };
  });
  $effect(() => {
    void [calendars.visible, displayZone()];
    if (calendars.phase !== "ready" || text) return periods.pause();
    const [here, next, previous] = [wanted, wantedAt(step(view, day, 1)), wantedAt(step(view, day, -1))];
    untrack(() => void periods.show(here, next, previous));
  });

  const retry = () => Promise.all([calendars.ready(), periods.refresh()]);

  function onFocused(action: (event: EventSummary) => unknown) {
    const key = (document.activeElement as HTMLElement | null)?.dataset.entry;
    const event = entries.find((entry) => entry.key === key)?.event;
    if (event) action(event);
  }

  const ACTIONS: Record<keyof typeof KEYS, () => void> = {
    n: () => newEvent(),
    q: () => quickEvent(),
    t: () => goTo(today()),
    j: () => goTo(step(view, day, 1)),
    k: () => goTo(step(view, day, -1)),
    d: () => chooseView("day"),
    x: () => chooseView("3days"),
    w: () => chooseView("week"),
    m: () => chooseView("month"),
    a: () => chooseView("agenda"),
    e: () => onFocused(edit),
    Delete: () => onFocused(remove),
  };

  /** The shell's listener is earlier, and takes sequences such as `g d`. */
  function press(event: KeyboardEvent) {
    if (event.defaultPrevented || event.ctrlKey || event.altKey || event.metaKey || !preferences.shortcuts)
      return;
    if (!Object.hasOwn(ACTIONS, event.key) || (event.target as HTMLElement).closest?.(TYPING)) return;
    if (document.querySelector("dialog:modal") || isComposerComing()) return;
    event.preventDefault();
    ACTIONS[event.key as keyof typeof KEYS]();
  }
</script>

<svelte:window onkeydown={press} />

<div class="calendar">
  <Toolbar />
  {#if hasFailed}
    <p role="alert">{t("calendar.error.load")}<Button onclick={retry}>{t("ui.retry")}</Button></p>
  {:else if !text && (unexpanded.length > 0 || events.length >= OCCURRENCES_MAX)}
    <p role="status">
      {t("calendar.incomplete")}
      {#each unexpanded.slice(0, 1) as series (keyOf(series))}
        <Button onclick={() => (dialogs.shown = series)}>{titleOf(series)}</Button>
      {/each}
    </p>
  {/if}
  <div class="view" aria-busy={!text && !loaded && !hasFailed}>
    {#if text}
      <Results {text} />
    {:else if view === "agenda"}
      {#key day}
        <Agenda
          days={byDay(entries, (entry) => daysTouched(entry, wanted))}
          empty={loaded ? t("calendar.empty") : ""}
        />
      {/key}
    {:else}
      <Grid {view} {day} {entries} />
    {/if}
  </div>
  <button class="new" aria-label={t("calendar.new")} onclick={() => newEvent()}><Plus size={24} /></button>
</div>
{#if dialogs.editing?.user === jmap.ownAccount}
  {#key dialogs.editing.uid}<Editor />{/key}
{:else if dialogs.shown}
  {#key keyOf(dialogs.shown)}<Details summary={dialogs.shown} />{/key}
{/if}
{#if dialogs.question}<RangeDialog question={dialogs.question} />{/if}

<style>
  .calendar {
    grid-column: 1 / -1;
    position: relative;
    display: flex;
    flex-direction: column;
    min-height: 0;
    isolation: isolate;
  }
  .view {
    flex: 1;
    min-height: 0;
    overflow-x: clip;
    isolation: isolate;
  }
  p {
    display: flex;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-3);
    padding: var(--space-2) var(--space-4);
    background: var(--danger-back);
  }
  .new {
    display: none;
    position: absolute;
    inset-block-end: var(--space-4);
    inset-inline-end: var(--space-4);
    place-items: center;
    width: 56px;
    height: 56px;
    border-radius: 50%;
    background: var(--accent);
    color: var(--on-accent);
    box-shadow: var(--shadow);
  }
  @media screen and (width < 1080px) {
    :global(nav:not(.open) ~ main) .new {
      display: grid;
    }
  }
  @media print {
    .view:has(:global(.grid)) {
      flex: none;
      height: 90vh;
    }
  }
</style>
