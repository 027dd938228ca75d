import { expect, test } from "vitest";
import { parseAge, parsePeriod } from "./searchDates";

const now = new Date(2026, 11, 26, 12);
const start = (text: string, locale = "de") => parsePeriod(text, locale, now)?.[0];

test.each([
  ...["2026/12/25", "2026-12-25", "20261225", "25.12.2026", "25.12.26", "25.12.", "12/25/2026", "25/12"],
  ...["Dec 25th, 2026", "25-Dec-2026", "25. Dezember", "2026年12月25日", "Yesterday", "gestern"],
])("%s", (text) => expect(start(text)).toEqual(new Date(2026, 11, 25)));

test("the locale decides between day and month", () => {
  expect(start("3/4/2026", "en-US")).toEqual(new Date(2026, 2, 4));
  expect(start("3/4/2026", "en-GB")).toEqual(new Date(2026, 3, 3));
  expect(start("3.4.2026", "en-US")).toEqual(new Date(2026, 3, 3));
});

test("a date without a year is not in the future", () => {
  expect(start("31.12.")).toEqual(new Date(2025, 11, 31));
});

test.each(["soon", "31.2.2026", "2026-13", "2026-1-0", "7", "10:30", "99999999999999", "1.2.3.4"])(
  "%s is no date",
  (text) => expect(start(text)).toBeUndefined(),
);

test("a month before 31 March is in February", () => {
  expect(parseAge("1m", new Date(2026, 2, 31))).toEqual(new Date(2026, 1, 28));
});
