import { expect, test } from "vitest";
import { localDate } from "./date";

test.each([
  [0, "2027-01-01T01:00:00+00:00"],
  [210, "2026-12-31T21:30:00-03:30"],
  [-345, "2027-01-01T06:45:00+05:45"],
])("a zone %i minutes behind UTC", (minutes, expected) => {
  const date = Object.assign(new Date("2027-01-01T01:00:00.5Z"), { getTimezoneOffset: () => minutes });
  expect(localDate(date)).toBe(expected);
});
