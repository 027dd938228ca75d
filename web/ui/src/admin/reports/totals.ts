// Sums of reports. Their dates and numbers are the claims of other hosts.
import type { Schema } from "../kit";

type Report = Schema["ReportItem"];
export interface Total {
  name: string;
  passed: number;
  failed: number;
}

const DAY_SECONDS = 86_400;
const dayOf = (ms: number) => Math.floor(ms / 1000 / DAY_SECONDS) * DAY_SECONDS;

/** The start of the report's day in UTC. Without a plausible period, its arrival counts. */
export function reportDay({ begin, received }: Report): number {
  const [claimed, arrived] = [Date.parse(begin), Date.parse(received)];
  return dayOf(claimed > 0 && claimed <= arrived ? claimed : arrived);
}

export const lastDays = (count: number) =>
  Array.from({ length: count }, (_, index) => dayOf(Date.now()) - (count - 1 - index) * DAY_SECONDS);

export function perDay(reports: Report[], days: number[], outcome: "passed" | "failed"): (number | null)[] {
  const sums = new Map<number, number>();
  for (const report of reports) {
    const day = reportDay(report);
    sums.set(day, (sums.get(day) ?? 0) + report[outcome]);
  }
  return days.map((day) => sums.get(day) ?? null);
}

/** One total for each name, the most failures first. */
export function perName(parts: Total[]): Total[] {
  const sums = new Map<string, Total>();
  for (const { name, passed, failed } of parts) {
    const sum = sums.get(name) ?? { passed: 0, failed: 0 };
    sums.set(name, { name, passed: sum.passed + passed, failed: sum.failed + failed });
  }
  return [...sums.values()].sort((one, other) => other.failed - one.failed || other.passed - one.passed);
}
