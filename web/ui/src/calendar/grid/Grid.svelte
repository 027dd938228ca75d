<!-- Month, week and days, drawn by FullCalendar. It runs in UTC and gets the clock times of the display zone. -->
<script lang="ts">
  import { Calendar, type CalendarOptions, type EventApi, type EventInput } from "fullcalendar";
  import dayGrid from "fullcalendar/daygrid";
  import interaction from "fullcalendar/interaction";
  import timeGrid from "fullcalendar/timegrid";
  import { onDestroy, untrack } from "svelte";
  import { MediaQuery } from "svelte/reactivity";
  import "fullcalendar/skeleton.css";
  import { locale } from "../../text";
  import { afterPaint } from "../../ui/afterPaint";
  import { move, quickEvent } from "../actions";
  import {
    addMs,
    DAY_MS,
    dayOf,
    daysOf,
    daysTouched,
    firstWeekday,
    fromUtc,
    MINUTE_MS,
    msBetween,
    periodOf,
    step,
  } from "../days";
  import { dialogs } from "../dialogs.svelte";
  import { areComplete, endOf, startOf } from "../editor/form";
  import { byDay, openEntry, type Entry } from "../entries";
  import { dateText, doubtText, spanText } from "../format";
  import { goTo } from "../navigation";
  import { t } from "../text";
  import type { Day } from "../types";
  import { displayZone, wallTime } from "../zone";
  import { cascade, type Place } from "./cascade";
  import "./grid.css";
  import { look } from "./look";
  import { fit } from "./overflow";
  import { LONG_PRESS_MS, swipe } from "./swipe";

  let { view, day, entries }: { view: keyof typeof TYPES; day: Day; entries: Entry[] } = $props();

  const TYPES = {
    month: "dayGridMonth",
    week: "timeGridWeek",
    "3days": "timeGridThreeDays",
    day: "timeGridDay",
  };
  /** Heights in `grid.css`: of an entry, of the weekdays, and of a day's number. */
  const [ROW_PX, HEAD_PX, NUMBER_PX] = [21, 37, 30];
  const ALL_DAY_ROWS = { week: 4, "3days": 4, day: 8 };
  /** Widths: of the hours, and the least of an event that shares a day's column. */
  const [AXIS_PX, COLUMN_PX] = [50, 44];
  const SLOT_MS = 30 * MINUTE_MS;
  const isPhone = new MediaQuery("(width < 760px)");

  let element: HTMLElement;
  let grid: Calendar | undefined = $state.raw();
  let height = $state(0);
  let width = $state(0);
  /** Where the grid was last pressed. */
  let pressed = { x: 0, y: 0 };
  /** New entries would end a drag, or put the event back while its change is being saved. */
  let isDragging = $state(false);
  let moves = $state(0);
  /** The entry that had the focus when its element was replaced. */
  let focused: string | undefined;

  const period = $derived(periodOf(view, day));
  const rows = $derived.by(() => {
    if (view !== "month") return ALL_DAY_ROWS[view];
    const weeks = msBetween(period.start, period.end) / DAY_MS / 7;
    return Math.max(2, Math.floor(((height - HEAD_PX) / weeks - NUMBER_PX) / ROW_PX));
  });
  const columnsMax = $derived(Math.max(1, Math.floor((width - AXIS_PX) / daysOf(period).length / COLUMN_PX)));
  const inputs = $derived.by(() => {
    const isInRow = ({ isAllDay }: Entry) => view === "month" || isAllDay;
    const { shown, hidden } = fit(entries.filter(isInRow), period, rows);
    return [
      ...shown.map(({ entry, row }) => inputOf(entry, row)),
      ...timedInputs(entries.filter((entry) => !isInRow(entry))),
      ...[...hidden].map(([day, count]) => moreOf(day, count)),
    ];
  });

  function timedInputs(timed: Entry[]): EventInput[] {
    const days = byDay(timed, (entry) => daysTouched(entry, period)).map(([day, ofDay]) => ({
      day,
      ...cascade(ofDay, day, columnsMax),
    }));
    const shown = timed.flatMap((entry) => {
      const own = days.filter(({ places }) => places.has(entry));
      const places = Object.fromEntries(own.map(({ day, places }) => [day, places.get(entry)!]));
      return own.length > 0 ? [inputOf(entry, 0, places)] : [];
    });
    const more = days.flatMap(({ day, hidden }) =>
      hidden.map(({ top, bottom, count }) => {
        const [start, end] = [top, bottom].map((minutes) =>
          addMs(day, Math.min(DAY_MS, minutes * MINUTE_MS)),
        );
        return { id: start, title: `+${count}`, start, end, className: "cal-stack-more" };
      }),
    );
    return [...shown, ...more];
  }

  /** `places` has those of its days on which there is room for it. */
  function inputOf(entry: Entry, row: number, places?: Record<Day, Place>): EventInput {
    const { key: id, title, start, end, isAllDay: allDay, color, doubt, event } = entry;
    const className = doubt ? `cal-${doubt}` : "";
    const editable = event?.mayEdit ?? false;
    return {
      id,
      title,
      start,
      end,
      allDay,
      color,
      editable,
      className,
      extendedProps: { entry, row, places },
    };
  }

  function moreOf(start: Day, count: number): EventInput {
    const title = isPhone.current ? `+${count}` : t("calendar.more", { count });
    return { id: start, title, start, allDay: true, className: "cal-more", extendedProps: { row: rows } };
  }

  const entryOf = (event: EventApi): Entry | undefined => event.extendedProps.entry;

  /** `grid.css` reads these variables, and overrides FullCalendar's own columns. */
  function position(box: HTMLElement, places: Partial<Record<Day, Place>>) {
    const place = places[box.closest<HTMLElement>("[data-date]")?.dataset.date ?? ""];
    box.dataset.place = place ? "shown" : "hidden";
    for (const [name, value] of Object.entries(place ?? {}))
      box.style.setProperty(`--${name}`, `${Number(value)}`);
  }

  async function describe({ el, event, isMirror }: { el: HTMLElement; event: EventApi; isMirror: boolean }) {
    if (isMirror) return;
    const entry = entryOf(event);
    el.dataset.entry = event.id;
    const places = event.extendedProps.places as Record<Day, Place> | undefined;
    if (places) position(el.parentElement!, places);
    const doubt = doubtText(entry?.doubt);
    // A label would replace the text that is shown, by which voice control names the entry.
    if (doubt)
      el.append(
        Object.assign(document.createElement("span"), { className: "hidden-label", textContent: doubt }),
      );
    if (event.id === focused && document.activeElement === document.body) el.focus({ preventScroll: true });
    // Formatting a range is slow, and a month has many.
    await afterPaint();
    const when = entry ? spanText(entry) : dateText(event.id, { dateStyle: "full" });
    el.title = [event.title, when, doubt].filter(Boolean).join(", ");
  }

  /** The first day takes the focus, so that the keyboard can scroll hours without an entry. */
  function makeHoursFocusable({ el }: { el: HTMLElement }) {
    if (!el.previousElementSibling?.matches(".cal-cell")) el.tabIndex = 0;
  }

  async function dropped({ event }: { event: EventApi }) {
    const entry = entryOf(event);
    if (!entry?.event || !event.start) return;
    const start = fromUtc(event.start);
    // It has no end if it has no length, or was dragged to or from the whole days.
    const length = event.allDay ? DAY_MS : entry.isAllDay ? 2 * SLOT_MS : 0;
    const end = event.end ? fromUtc(event.end) : addMs(start, length);
    moves += 1;
    await move(entry.event, { start, end, isAllDay: event.allDay }).finally(() => (moves -= 1));
  }

  function selected(from: Date, to: Date, isAllDay: boolean) {
    const { x, y } = pressed;
    const cells = [...element.querySelectorAll(".cal-cell")].map((cell) => cell.getBoundingClientRect());
    // A wide column has no room beside it.
    const cell = cells.find(({ left, right }) => left <= x && x <= right && right - left < width / 2);
    const anchor = { left: cell?.left ?? x, right: cell?.right ?? x, top: y };
    quickEvent({ start: fromUtc(from), end: fromUtc(to), isAllDay }, anchor);
    if (!dialogs.editing) grid?.unselect();
  }

  function clicked(date: Date, isAllDay: boolean) {
    if (view === "month" && isPhone.current) return openDay(date);
    const start = Math.floor(date.getTime() / SLOT_MS) * SLOT_MS;
    selected(new Date(start), new Date(start + (isAllDay ? DAY_MS : 2 * SLOT_MS)), isAllDay);
  }

  const openDay = (date: Date) => goTo(dayOf(fromUtc(date)), "day");
  const behaviour: CalendarOptions = {
    plugins: [dayGrid, timeGrid, interaction],
    timeZone: "UTC",
    now: () => wallTime(new Date()),
    eventOrder: "row,start,-duration,title",
    eventInteractive: true,
    defaultTimedEventDuration: "00:00:01",
    selectable: true,
    selectMirror: true,
    selectMinDistance: 4,
    unselectAuto: false,
    longPressDelay: LONG_PRESS_MS,
    navLinks: true,
    navLinkDayClick: openDay,
    navLinkHint: (text) => text,
    // Without an event of the browser, it is the mark of the quick entry.
    select: ({ start, end, allDay, jsEvent }) => jsEvent && selected(start, end, allDay),
    dateClick: ({ date, allDay }) => clicked(date, allDay),
    eventClick: ({ event }) => {
      const entry = entryOf(event);
      if (entry) openEntry(entry);
      else goTo(dayOf(event.id), view === "day" ? "agenda" : "day");
    },
    dayLaneDidMount: makeHoursFocusable,
    eventDidMount: describe,
    eventDragStart: () => (isDragging = true),
    eventResizeStart: () => (isDragging = true),
    eventDragStop: () => (isDragging = false),
    eventResizeStop: () => (isDragging = false),
    eventDrop: dropped,
    eventResize: dropped,
  };

  // The clock of the line for "now" is read only when the grid is made.
  const setting = $derived(
    [locale(), firstWeekday(), displayZone(), isPhone.current, t("calendar.allDay")].join(),
  );
  $effect(() => {
    void setting;
    untrack(() => {
      grid?.destroy();
      grid = new Calendar(element, {
        ...look(isPhone.current),
        ...behaviour,
        initialView: TYPES[view],
        initialDate: day,
        locale: locale(),
        firstDay: firstWeekday(),
        allDayText: t("calendar.allDay"),
      });
      grid.render();
    });
  });
  $effect(() => {
    if (!grid || height === 0 || isDragging || moves > 0) return;
    const [calendar, type, date, events] = [grid, TYPES[view], day, inputs];
    untrack(() => {
      focused = (document.activeElement as HTMLElement | null)?.dataset.entry;
      calendar.batchRendering(() => {
        calendar.removeAllEventSources();
        if (calendar.view.type === type) calendar.gotoDate(date);
        else calendar.changeView(type, date);
        calendar.addEventSource(events);
      });
    });
  });
  // The time of the quick entry is marked.
  $effect(() => {
    const times = dialogs.editing?.quick && dialogs.editing.form.times;
    if (!times || !areComplete(times) || endOf(times) <= startOf(times)) return grid?.unselect();
    grid?.select({ start: startOf(times), end: endOf(times), allDay: times.isAllDay });
  });
  onDestroy(() => grid?.destroy());
</script>

<!-- svelte-ignore a11y_no_static_element_interactions (it only notes where the calendar inside was pressed) -->
<div
  class={["grid", { "cal-days": view === "week" || view === "month" }]}
  bind:clientHeight={height}
  bind:clientWidth={width}
  onpointerdowncapture={({ clientX: x, clientY: y }) => (pressed = { x, y })}
  {@attach swipe((direction) => goTo(step(view, day, direction)))}
>
  <div bind:this={element}></div>
</div>

<style>
  .grid {
    height: 100%;
    overflow: hidden;
  }
  /* A sideways swipe is not the browser's Back. */
  .grid,
  .grid :global(*) {
    touch-action: pan-y pinch-zoom;
  }
</style>
