// The days on which a date of birth comes round.
import type { CardDate } from "../../contacts/card";
import type { Day } from "../types";

export interface Anniversary {
  date: Day;
  /** Unknown without the year of birth. */
  age?: number;
}

const LEAP_YEAR = 2000;

const daysIn = (year: number, month: number) => new Date(Date.UTC(year, month, 0)).getUTCDate();
const isWithin = (value: number, most: number) => Number.isInteger(value) && value >= 1 && value <= most;
const padded = (value: number, digits: number) => String(value).padStart(digits, "0");

/** From `start` up to but not including `end`. 29 February is on the 28th in other years. */
export function anniversaries(
  { year: born, month = 0, day = 0 }: CardDate,
  start: Day,
  end: Day,
): Anniversary[] {
  if (!isWithin(month, 12) || !isWithin(day, daysIn(LEAP_YEAR, month))) return [];
  const found: Anniversary[] = [];
  for (let year = Number(start.slice(0, 4)); year <= Number(end.slice(0, 4)); year++) {
    const date = `${padded(year, 4)}-${padded(month, 2)}-${padded(Math.min(day, daysIn(year, month)), 2)}`;
    const isBorn = !born || year >= born;
    if (isBorn && date >= start && date < end) found.push({ date, age: born ? year - born : undefined });
  }
  return found;
}
