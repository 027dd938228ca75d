import { expect, test, vi } from "vitest";
import { save } from "./actions";
import { addDays } from "./days";
import { dialogs } from "./dialogs.svelte";
import { formOf, problemOf } from "./editor/form";
import { NONE, type Repetition } from "./editor/repetition";
import { details, occurrencesOf } from "./server";
import type { CalendarEvent, RecurrenceRule } from "./types";

vi.mock("./server", async (original) => ({
  ...(await original<object>()),
  details: vi.fn(),
  occurrencesOf: vi.fn(),
}));

const DAILY: RecurrenceRule = { frequency: "daily" };
const WEEKLY: RecurrenceRule = { frequency: "weekly" };

/** `day` counts from 1 January 2027; the 4th is a Monday. */
function occurrence(rule: RecurrenceRule, day: number): CalendarEvent {
  const start = `${addDays("2026-12-31", day)}T10:00:00`;
  return {
    ...{ accountId: "A", id: `E${day}`, baseEventId: "E", uid: "u", version: "1", calendarIds: { c: true } },
    ...{ ownStatus: null, webLinks: [] },
    ...{ start, recurrenceId: start, timeZone: "UTC", utcStart: `${start}Z`, utcEnd: `${start}Z` },
    ...{ title: "Choir", description: null, color: null, status: null, freeBusyStatus: null, privacy: null },
    ...{ duration: "PT0S", showWithoutTime: false, mayEdit: true, isOrigin: true },
    ...{ locations: null, alerts: null, participants: null, recurrenceRules: [rule] },
  };
}

/** What the user is asked about a series from the 4th. Without `open`, the series itself is open. */
async function asked(
  rule: RecurrenceRule,
  open: number | null,
  fields: Partial<Repetition>,
  edited: number[] | null = [],
) {
  const series = { ...occurrence(rule, 4), id: "E", baseEventId: null, recurrenceId: null };
  const notes = edited?.map((day) => ({ ...occurrence(rule, day), description: "Minutes" }));
  vi.mocked(details).mockResolvedValue(series);
  vi.mocked(occurrencesOf).mockResolvedValue(notes ? [occurrence(rule, 39), ...notes] : null);
  const ask = vi.spyOn(dialogs, "ask").mockClear().mockResolvedValue(null);
  const event = open ? occurrence(rule, open) : series;
  const initial = formOf(event);
  await save({
    user: "A",
    uid: "n",
    event,
    initial,
    form: { ...initial, repetition: { ...NONE, ...fields } },
  });
  return ask.mock.calls[0][0];
}

test.each<[RecurrenceRule, number, Partial<Repetition>, boolean]>([
  [DAILY, 6, { frequency: "weekly" }, false],
  [DAILY, 11, { frequency: "weekly" }, true],
  [DAILY, 6, { frequency: "weekly", days: ["mo", "we"] }, true],
  [WEEKLY, 11, { frequency: "weekly", interval: 2 }, false],
  [WEEKLY, 18, { frequency: "weekly", interval: 2 }, true],
  [WEEKLY, 11, { frequency: "monthly" }, false],
  [DAILY, 35, { frequency: "monthly" }, true],
  [DAILY, 7, { frequency: "monthly", monthly: "nth" }, false],
  [WEEKLY, 32, { frequency: "monthly", monthly: "nth" }, true],
  [DAILY, 35, { frequency: "yearly" }, false],
  [WEEKLY, 18, { frequency: "daily", ends: "count", count: 5 }, false],
  [WEEKLY, 18, { frequency: "weekly", ends: "count", count: 2 }, true],
  [WEEKLY, 18, { frequency: "none" }, true],
])("a rule is offered for all events only if it fits the first: %j, %i, %j", async (rule, open, to, fits) => {
  expect((await asked(rule, open, to)).ranges).toEqual(fits ? ["following", "all"] : ["following"]);
});

test.each<[Partial<Repetition>, number, number]>([
  [{ frequency: "daily" }, 0, 0],
  [{ frequency: "weekly", interval: 2 }, 2, 1],
  [{ frequency: "weekly", ends: "count", count: 3 }, 2, 0],
  [{ frequency: "weekly", ends: "until", until: "2027-01-25" }, 1, 1],
  [{ frequency: "none" }, 3, 2],
])("the question counts the edited occurrences that are removed: %j", async (to, all, following) => {
  expect((await asked(WEEKLY, 18, to, [11, 18, 25, 32])).removed).toEqual({ all, following });
});

test("a split series has only the rest of its count", async () => {
  const to = { frequency: "weekly", ends: "count", count: 10 } as const;
  expect((await asked({ ...DAILY, count: 10 }, 6, to, [13])).removed?.following).toBe(0);
  expect((await asked({ ...DAILY, count: 10 }, 13, to, [20])).removed?.following).toBe(1);
});

test("a series that is opened as a whole, or is too dense to count, warns too", async () => {
  const { ranges, removed } = await asked(WEEKLY, null, { frequency: "monthly" }, [11]);
  expect([ranges, removed?.all]).toEqual([["all"], 1]);
  expect((await asked(WEEKLY, 18, { frequency: "daily" }, null)).removed?.all).toBeNull();
});

test("new weekdays must include that of the start", () => {
  const form = formOf(occurrence({ frequency: "weekly", byDay: [{ day: "tu" }] }, 4));
  const on = (...days: Repetition["days"]) => ({ ...form, repetition: { ...form.repetition, days } });
  expect(problemOf(form, form)).toBeNull();
  expect(problemOf(on("mo", "we"), form)).toBeNull();
  expect(problemOf(on("we"), form)).toBe("calendar.error.weekday");
});
