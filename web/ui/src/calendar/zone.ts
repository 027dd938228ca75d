// The time zone in which the calendar is shown, and conversion between instants and the clocks of a zone.
import { preferences } from "../ui/preferences.svelte";
import type { Day, WallTime } from "./types";

const DAY_MS = 86_400_000;
const clocks = new Map<string, Intl.DateTimeFormat>();
const ofDevice = new Intl.DateTimeFormat().resolvedOptions().timeZone;

export const deviceZone = (): string => ofDevice;

/** An IANA name; reactive. */
export function displayZone(): string {
  const chosen = preferences.calendarZone;
  return chosen && isKnownZone(chosen) ? chosen : ofDevice;
}

/** The node may know a zone that this browser does not. */
export function isKnownZone(zone: string): boolean {
  try {
    clockOf(zone);
    return true;
  } catch {
    return false;
  }
}

function clockOf(zone: string): Intl.DateTimeFormat {
  const clock =
    clocks.get(zone) ?? new Intl.DateTimeFormat("en-US", { timeZone: zone, timeZoneName: "longOffset" });
  clocks.set(zone, clock);
  return clock;
}

function offsetMs(time: number, zone: string): number {
  const found = /GMT([+-])(\d+):(\d+)(?::(\d+))?/.exec(clockOf(zone).format(time));
  const [, sign = "+", hours = 0, minutes = 0, seconds = 0] = found ?? [];
  return Number(`${sign}1000`) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds));
}

/** What the clocks of `zone` show at `time`. */
export function wallTime(time: Date, zone = displayZone()): WallTime {
  return new Date(time.getTime() + offsetMs(time.getTime(), zone)).toISOString().slice(0, 19);
}

/** A time that occurs twice, or is skipped, takes the offset from before the transition (RFC 5545 section 3.3.5). */
export function instant(wall: WallTime | Day, zone = displayZone()): Date {
  const asUtc = Date.parse(wall.includes("T") ? `${wall}Z` : wall);
  const candidates = [-DAY_MS, DAY_MS].map((apart) => asUtc - offsetMs(asUtc + apart, zone));
  return new Date(candidates.find((time) => time + offsetMs(time, zone) === asUtc) ?? candidates[0]);
}

export const today = (): Day => wallTime(new Date()).slice(0, 10);
