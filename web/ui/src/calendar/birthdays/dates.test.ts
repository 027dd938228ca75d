import { expect, test } from "vitest";
import { anniversaries } from "./dates";

test("a birthday comes round in a period that crosses the new year, and not on the day after its end", () => {
  const between = (day: number) => anniversaries({ year: 1990, month: 1, day }, "2026-12-28", "2027-01-04");
  expect(between(3)).toEqual([{ date: "2027-01-03", age: 37 }]);
  expect(between(4)).toEqual([]);
});

test("29 February is on the 28th in other years, and has no age without a year", () => {
  expect(anniversaries({ month: 2, day: 29 }, "2027-01-01", "2029-01-01")).toEqual([
    { date: "2027-02-28" },
    { date: "2028-02-29" },
  ]);
});

test.each([
  {},
  { year: 1990 },
  { month: 5 },
  { month: 2, day: 30 },
  { month: 13, day: 1 },
  { year: 2030, month: 1, day: 1 },
])("%o is no birthday in 2027", (date) =>
  expect(anniversaries(date, "2027-01-01", "2028-01-01")).toEqual([]),
);
