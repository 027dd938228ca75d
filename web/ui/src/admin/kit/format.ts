// Numbers and lengths of time in the present language.
import { locale } from "../../text";

const UNITS = [
  ["day", 86_400],
  ["hour", 3_600],
  ["minute", 60],
  ["second", 1],
] as const;

/** In the largest unit that fits exactly, or at least twice. */
function inUnit(seconds: number) {
  const length = Math.abs(seconds);
  const [unit, size] = UNITS.find(([, size]) => length === size || length >= 2 * size) ?? UNITS[3];
  return { unit, count: Math.round(seconds / size) };
}

export const number = (value: number) => value.toLocaleString(locale(), { maximumFractionDigits: 1 });

export function duration(seconds: number): string {
  const { unit, count } = inUnit(seconds);
  return count.toLocaleString(locale(), { style: "unit", unit, unitDisplay: "long" });
}

/** "3 minutes ago" for -180. */
export function relative(seconds: number): string {
  const { unit, count } = inUnit(seconds);
  return new Intl.RelativeTimeFormat(locale(), { numeric: "auto" }).format(count, unit);
}
