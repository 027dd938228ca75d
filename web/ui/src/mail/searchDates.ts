// Dates and ages as people type them into a search, in the browser's time zone.

/** The start of a day, month or year, and the start of the next one. */
export type Period = [start: Date, end: Date];

/** `locale` gives the names of months and days, and decides whether 3/4/2026 is in March or April. */
export function parsePeriod(typed: string, locale: string, now: Date): Period | null {
  const text = typed.normalize("NFKC").toLowerCase().replace("'", "’");
  const locales = [locale, "en"];
  const offset = [0, -1].find((days) =>
    locales.some(
      (each) => new Intl.RelativeTimeFormat(each, { numeric: "auto" }).format(days, "day") === text,
    ),
  );
  if (offset !== undefined) {
    const day = new Date(now.getFullYear(), now.getMonth(), now.getDate() + offset);
    return period(day.getFullYear(), day.getMonth() + 1, day.getDate());
  }
  const numbers = (text.match(/\d+/g) ?? []).map(Number);
  const word = /\p{L}{3,}/u.exec(text)?.[0];
  if (numbers.length > (word ? 2 : 3)) return null;
  /** Without a year, a date is the latest such one. */
  const latest = (year: number | undefined, month: number, day?: number) =>
    period(
      year ?? now.getFullYear() - Number(new Date(now.getFullYear(), month - 1, day ?? 1) > now),
      month,
      day,
    );
  const [first, second, third] = numbers;
  if (word) {
    const month = monthNamed(word, locales);
    return first > 31 ? period(first, month, second) : latest(second, month, first);
  }
  if (/^\d{8}$/.test(text)) return period(+text.slice(0, 4), +text.slice(4, 6), +text.slice(6));
  if (first > 999) return period(first, second, third);
  if (second === undefined || /[a-z:]/.test(text)) return null;
  if (second > 999) return period(second, first);
  const order = new Intl.DateTimeFormat(locale).formatToParts(now).map(({ type }) => type);
  const prefersMonth = !text.includes(".") && order.indexOf("month") < order.indexOf("day");
  return second > 12 || (prefersMonth && first <= 12)
    ? latest(third, first, second)
    : latest(third, second, first);
}

/** 1 to 12, or 0. */
function monthNamed(start: string, locales: string[]): number {
  const names = locales.flatMap((locale) =>
    Array.from({ length: 12 }, (_, month) => new Date(2000, month).toLocaleString(locale, { month: "long" })),
  );
  return (names.findIndex((name) => name.toLowerCase().startsWith(start)) % 12) + 1;
}

function period(year: number, month?: number, day?: number): Period | null {
  if (year < 100) year += year < 70 ? 2000 : 1900;
  const index = (month ?? 1) - 1;
  const start = new Date(year, index, day ?? 1);
  if (year < 1000 || year > 9000 || start.getMonth() !== index || start.getFullYear() !== year) return null;
  return [start, day ? new Date(year, index, day + 1) : new Date(year, month ?? 12)];
}

/** The start of the day that was `3d`, `2w`, `6m` or `1y` ago. Whole days keep the filter of an open list the same. */
export function parseAge(text: string, now: Date): Date | null {
  const match = /^(\d{1,4}) ?(d|w|m|y|(?:day|week|month|year)s?)$/.exec(text.toLowerCase());
  if (!match) return null;
  const count = (unit: string) => (match[2][0] === unit ? Number(match[1]) : 0);
  // The month's last day: a month before 31 March is in February.
  const date = new Date(now.getFullYear(), now.getMonth() - 12 * count("y") - count("m") + 1, 0);
  date.setDate(Math.min(date.getDate(), now.getDate()) - 7 * count("w") - count("d"));
  return date.getFullYear() < 1000 ? null : date;
}
