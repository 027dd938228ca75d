// Whether an attendee is free for an event.
import type { BusyPeriod } from "../types";

/** Milliseconds since 1970; the end is exclusive. */
export type Interval = [start: number, end: number];

export const intervalOf = ({ utcStart, utcEnd }: Pick<BusyPeriod, "utcStart" | "utcEnd">): Interval => [
  Date.parse(utcStart),
  Date.parse(utcEnd),
];

/**
 * `own` is the time of the stored event, if the attendee is invited to it. It makes them busy itself and may cover
 * other events, so nothing can be said about that time.
 */
export function verdict(busy: Interval[], [start, end]: Interval, own?: Interval): "busy" | "free" | null {
  const parts: Interval[] = own
    ? [
        [start, Math.min(end, own[0])],
        [Math.max(start, own[1]), end],
      ]
    : [[start, end]];
  const open = parts.filter(([from, to]) => from < to);
  if (open.length === 0) return null;
  return open.some(([from, to]) => busy.some((period) => period[0] < to && period[1] > from))
    ? "busy"
    : "free";
}
