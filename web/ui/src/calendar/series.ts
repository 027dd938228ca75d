// What a new rule does to a series. The node keeps the first date, and removes exceptions that the rule lacks.
import { JmapError } from "../jmap/client";
import { addDays, DAY_MS, dayOf, msBetween } from "./days";
import { formOf, ruleDayOf, type Form } from "./editor/form";
import { isEqual } from "./editor/patch";
import { datesOf, rulesOf } from "./editor/repetition";
import { EDITED_DAYS_AHEAD } from "./limits";
import { details, occurrencesOf, type Occurrence } from "./server";
import type { CalendarEvent, Day, Range } from "./types";
import { today } from "./zone";

export interface Effect {
  /** Whether the rule means the same from the first date of the series, and reaches the open occurrence. */
  fitsAll: boolean;
  /** How many edited occurrences each choice removes; `null` if that is unknown. */
  removed: Partial<Record<Range, number | null>>;
}

const slotOf = ({ recurrenceId, start }: Occurrence): Day => dayOf(recurrenceId ?? start);

const contentOf = (event: Occurrence) => [
  [event.title, event.description, event.duration, event.status, event.color, event.freeBusyStatus],
  [event.locations, event.alerts, event.participants].map((map) => Object.values(map ?? {})),
];

/** JMAP does not tell which occurrences are exceptions. */
const isEdited = (one: Occurrence, series: Occurrence) =>
  one.start !== one.recurrenceId || !isEqual(contentOf(one), contentOf(series));

/** Of saving `after`, which has another rule than `event`. Throws `JmapError`. */
export async function effectOf(event: CalendarEvent, after: Form): Promise<Effect> {
  const series = await details({ accountId: event.accountId, id: event.baseEventId ?? event.id });
  // Saving reports that it is gone.
  if (!series) return { fitsAll: true, removed: {} };
  const end = addDays([today(), slotOf(event)].sort()[1], EDITED_DAYS_AHEAD);
  const all = await occurrencesOf(series, end).catch((error: unknown) => {
    const isTooMuch =
      error instanceof JmapError && ["cannotCalculateOccurrences", "requestTooLarge"].includes(error.type);
    if (isTooMuch) return null;
    throw error;
  });
  return effectOn(series, all, event, after);
}

function effectOn(
  series: CalendarEvent,
  all: Occurrence[] | null,
  event: CalendarEvent,
  after: Form,
): Effect {
  const { repetition } = after;
  const before = formOf(event).repetition;
  const open = ruleDayOf(event, after.times.startDay);
  const shift = msBetween(slotOf(event), open) / DAY_MS;
  const first = addDays(slotOf(series), shift);
  const weekStart = series.recurrenceRules?.[0]?.firstDayOfWeek ?? "mo";
  const datesFrom = (start: Day, last: Day, count = repetition.count) =>
    datesOf({ ...repetition, count }, open, { start, last, weekStart });
  // Under other rules, the node moves each occurrence by a difference of its own.
  const isExact = shift === 0 || before.frequency === "daily" || before.frequency === "weekly";
  const edited = all?.filter((one) => isEdited(one, series));

  function removedOf(among: Occurrence[] | undefined, start: Day, count?: number): number | null {
    if (!among) return null;
    if (repetition.frequency === "none") return among.filter(({ id }) => id !== event.id).length;
    if (among.length === 0) return 0;
    if (!isExact) return null;
    const days = among.map((one) => addDays(slotOf(one), shift)).sort();
    const dates = datesFrom(start, days.at(-1)!, count);
    return days.filter((day) => day !== start && !dates.has(day)).length;
  }

  const [old, wanted] = [before, repetition].map((one) => rulesOf({ ...one, ends: "never" }, open));
  const onlyEnds = repetition.frequency === "none" || (shift === 0 && isEqual(old, wanted));
  const dates = datesFrom(first, open);
  const following = edited?.filter((one) => slotOf(one) >= slotOf(event));
  // Of a count that the user left alone, a new series gets what remains.
  const past = { start: slotOf(series), last: addDays(slotOf(event), -1), weekStart };
  const keepsCount = before.ends === "count" && before.count === repetition.count;
  const remaining = repetition.count - (keepsCount ? datesOf(before, slotOf(event), past).size : 0);
  return {
    fitsAll: onlyEnds || first === open || (isExact && dates.has(first) && dates.has(open)),
    removed: { all: removedOf(edited, first), following: removedOf(following, open, remaining) },
  };
}
