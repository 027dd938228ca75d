// What a reminder says, and where it leads.
import { locale, t, visible } from "../../text";
import { displayZone, wallTime } from "../zone";
import type { AlertedEvent } from "./schedule";

export const titleOf = (event: AlertedEvent): string => visible(event.title ?? "") || t("mail.noSubject");

/** When and where. It names the day, because a notice may stay overnight. */
export function detailsOf(event: AlertedEvent): string {
  const day = { weekday: "short", day: "numeric", month: "short" } as const;
  const clock = { hour: "numeric", minute: "2-digit", timeZone: displayZone() } as const;
  const when = event.showWithoutTime
    ? new Date(`${event.start}Z`).toLocaleDateString(locale(), { ...day, timeZone: "UTC" })
    : new Date(event.utcStart).toLocaleString(locale(), { ...day, ...clock });
  return [when, visible(Object.values(event.locations ?? {})[0]?.name ?? "")].filter(Boolean).join(" · ");
}

export function linkTo(event: AlertedEvent): string {
  const start = event.showWithoutTime ? event.start : wallTime(new Date(event.utcStart));
  return `#/calendar/day/${start.slice(0, 10)}`;
}
