// Reminders as choices of the editor, and in words.
import { locale } from "../../text";
import { DAY_MS, addMs } from "../days";
import { clockText, dateText } from "../format";
import { t } from "../text";
import type { Alert } from "../types";
import { wallTime } from "../zone";

const DAY_MINUTES = 1440;
const UNITS = [
  ["week", 7 * DAY_MINUTES],
  ["day", DAY_MINUTES],
  ["hour", 60],
  ["minute", 1],
] as const;

/** Minutes before the start, or the text of a reminder that another client set in another way. */
export type Reminder = number | string;

/** Those of a whole day ring at 9:00. */
export const reminderChoices = (isAllDay: boolean): number[] =>
  isAllDay
    ? [0, 1, 2, 7].map((days) => days * DAY_MINUTES - 9 * 60)
    : [0, 5, 10, 15, 30, 60, 120, DAY_MINUTES, 2 * DAY_MINUTES, 7 * DAY_MINUTES];

function minutesBefore(offset: string): number {
  const found = /^([+-]?)P(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?)?/.exec(offset) ?? [];
  const minutes = UNITS.reduce((sum, [, size], index) => sum + size * Number(found[index + 2] ?? 0), 0);
  return found[1] === "-" ? minutes : 0 - minutes;
}

export function reminderOf({ trigger, action }: Alert): Reminder {
  if (trigger["@type"] === "AbsoluteTrigger")
    return dateText(wallTime(new Date(trigger.when)), { dateStyle: "medium", timeStyle: "short" });
  const minutes = minutesBefore(trigger.offset);
  if (trigger.relativeTo === "end") return t("calendar.fromEnd", { reminder: offsetText(minutes) });
  return action === "email" ? t("calendar.byEmail", { reminder: offsetText(minutes) }) : minutes;
}

export function alertOf(minutes: number): Alert {
  const size = Math.abs(minutes);
  const length = size > 0 && size % DAY_MINUTES === 0 ? `P${size / DAY_MINUTES}D` : `PT${size}M`;
  const offset = `${minutes > 0 ? "-" : ""}${length}`;
  return { "@type": "Alert", trigger: { "@type": "OffsetTrigger", offset }, action: "display" };
}

function offsetText(minutes: number): string {
  if (minutes === 0) return t("calendar.onTime");
  const [unit, size] = UNITS.find(([, size]) => minutes % size === 0)!;
  const time = Math.abs(minutes / size).toLocaleString(locale(), {
    style: "unit",
    unit,
    unitDisplay: "long",
  });
  return t(minutes > 0 ? "calendar.before" : "calendar.after", { time });
}

export function reminderText(reminder: Reminder, isAllDay: boolean): string {
  if (typeof reminder === "string") return reminder;
  if (!isAllDay || reminder <= -DAY_MINUTES) return offsetText(reminder);
  const days = Math.ceil(reminder / DAY_MINUTES);
  const day = days > 0 ? offsetText(days * DAY_MINUTES) : t("calendar.onTheDay");
  return `${day}, ${clockText(addMs("2000-01-01", (-reminder * DAY_MS) / DAY_MINUTES))}`;
}
