// When an invitation takes place, and which other events are in its way.
import { isCalledOff } from "../calendar/attendance";
import { titleOf } from "../calendar/format";
import type { CalendarEvent, Day, EventSummary } from "../calendar/types";
import { instant, wallTime } from "../calendar/zone";
import type { Id } from "../jmap/types";
import { isDay, type Invitation } from "./invitation";

const DAY_MS = 86_400_000;
/** Of a longer event, only the beginning is compared. */
const DAYS_MAX = 14;

export type DayEvent = EventSummary & Pick<CalendarEvent, "uid" | "participants" | "freeBusyStatus">;

export interface Span {
  start: Date;
  end: Date;
}

export interface Entry extends Span {
  title: string;
  isAllDay: boolean;
  /** None for the invitation itself. */
  event?: DayEvent;
  isConflict: boolean;
}

const dayAfter = (day: Day, days = 1) => new Date(Date.parse(day) + days * DAY_MS).toISOString().slice(0, 10);
const timeOf = (time: string) => (time.endsWith("Z") ? new Date(time) : instant(time));

export const dayOf = (time: Date): Day => wallTime(time).slice(0, 10);

/** Of a series, the first occurrence. */
export function spanOf({ start, end }: Invitation): Span {
  return { start: timeOf(start), end: timeOf(isDay(end) ? dayAfter(end) : end) };
}

/** The day on which it starts, and the rest of its time. */
export function periodOf(invitation: Invitation): Span {
  const { start, end } = spanOf(invitation);
  const [midnight, limit] = [1, DAYS_MAX].map((days) => instant(dayAfter(dayOf(start), days)).getTime());
  return { start: instant(dayOf(start)), end: new Date(Math.max(midnight, Math.min(end.getTime(), limit))) };
}

/** The invitation among the other events, by start. Events in the calendars of others take none of the user's time. */
export function entriesOf(invitation: Invitation, events: DayEvent[], ownAccount: Id): Entry[] {
  const span = spanOf(invitation);
  const others = events
    .filter((event) => event.uid !== invitation.uid && !isCalledOff(event))
    .map((event): Entry => {
      const [start, end] = [new Date(event.utcStart), new Date(event.utcEnd)];
      const isBusy = event.accountId === ownAccount && event.freeBusyStatus !== "free";
      const isConflict = isBusy && !invitation.unknownZone && start < span.end && span.start < end;
      const title = event.title ? titleOf(event) : "";
      return { start, end, title, isAllDay: event.showWithoutTime, event, isConflict };
    });
  const invited = {
    ...span,
    title: invitation.summary,
    isAllDay: isDay(invitation.start),
    isConflict: false,
  };
  return [invited, ...others].sort((one, other) => one.start.getTime() - other.start.getTime());
}
