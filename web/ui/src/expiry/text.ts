// Looks up texts, including those of expiry, whose English ones are not in the first load.
import type { Mailbox } from "../jmap/client";
import { locale, withEnglish } from "../text";
import { expiry } from "../text/en/expiry";

export const t = withEnglish(expiry);

const UNITS = [
  ["day", 86_400],
  ["hour", 3_600],
  ["minute", 60],
] as const;

/** In the largest unit that needs no rounding. */
export function duration(seconds: number): string {
  const [unit, size] = UNITS.find(([, size]) => seconds % size === 0) ?? ["second", 1];
  return (seconds / size).toLocaleString(locale(), { style: "unit", unit, unitDisplay: "long" });
}

/** Which mail does not expire. It follows `mail/junk/src/expiry/`. */
export const whatStays = (role: Mailbox["role"]): string =>
  t(role === "junk" ? "expiry.staysInJunk" : role === "trash" ? "expiry.staysInTrash" : "expiry.stays");
