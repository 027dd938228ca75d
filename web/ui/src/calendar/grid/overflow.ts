// Chooses the entries that fit into rows of days. FullCalendar would render and measure the hidden ones too.
import { daysTouched, type Period, type Span } from "../days";
import type { Day } from "../types";

export interface Fitted<T> {
  shown: { entry: T; row: number }[];
  /** How many entries of each day are left out. */
  hidden: Map<Day, number>;
}

/** `entries` are by start. A day with more than `rows` keeps its last row for "+N more". */
export function fit<T extends Span>(entries: T[], period: Period, rows: number): Fitted<T> {
  const placed = entries.map((entry) => ({ entry, days: daysTouched(entry, period) }));
  const counts = new Map<Day, number>();
  for (const day of placed.flatMap(({ days }) => days)) counts.set(day, (counts.get(day) ?? 0) + 1);
  const taken = new Set<string>();
  const fitted: Fitted<T> = { shown: [], hidden: new Map() };
  // Those of several days first: they need the same row on each.
  placed.sort((one, other) => Number(other.days.length > 1) - Number(one.days.length > 1));
  for (const { entry, days } of placed.filter(({ days }) => days.length > 0)) {
    const isCrowded = days.some((day) => counts.get(day)! > rows || fitted.hidden.has(day));
    const room = isCrowded ? rows - 1 : rows;
    let row = 0;
    while (row < room && days.some((day) => taken.has(`${day} ${row}`))) row++;
    if (row < room) fitted.shown.push({ entry, row });
    for (const day of days) {
      if (row < room) taken.add(`${day} ${row}`);
      else fitted.hidden.set(day, (fitted.hidden.get(day) ?? 0) + 1);
    }
  }
  return fitted;
}
