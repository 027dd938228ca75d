import { expect, test, vi } from "vitest";
import { daysTouched, isDay, periodOf, step } from "./days";
import { fit } from "./grid/overflow";
import { instant, wallTime } from "./zone";

const WEEK = { start: "2027-03-08", end: "2027-03-15" };
const span = (start: string, end: string) => ({
  start: `2027-03-${start}:00:00`,
  end: `2027-03-${end}:00:00`,
  isAllDay: false,
});

test("a skipped or repeated time takes the earlier offset", () => {
  expect(instant("2027-03-28T02:30:00", "Europe/Berlin").toISOString()).toBe("2027-03-28T01:30:00.000Z");
  expect(instant("2027-10-31T02:30:00", "Europe/Berlin").toISOString()).toBe("2027-10-31T00:30:00.000Z");
  expect(wallTime(new Date("2027-01-01T00:00:00Z"), "America/St_Johns")).toBe("2026-12-31T20:30:00");
});

test("weeks start as they do in the user's region", () => {
  const languages = vi.spyOn(navigator, "languages", "get").mockReturnValue(["en-GB"]);
  expect(periodOf("month", "2027-02-14")).toEqual({ start: "2027-02-01", end: "2027-03-01" });
  languages.mockReturnValue(["en-US"]);
  expect(periodOf("week", "2027-03-08").start).toBe("2027-03-07");
  languages.mockRestore();
  expect(step("month", "2027-01-31", 1)).toBe("2027-02-01");
  expect(["2027-02-30", "0002-01-01", "x", "2028-02-29"].map((day) => isDay(day))).toEqual([
    false,
    false,
    false,
    true,
  ]);
});

test("an event that ends at midnight does not touch the next day", () => {
  expect(daysTouched(span("08T22", "09T00"), WEEK)).toEqual(["2027-03-08"]);
  expect(daysTouched(span("01T22", "09T01"), WEEK)).toEqual(["2027-03-08", "2027-03-09"]);
});

test("each entry of a day is shown or counted", () => {
  const entries = [
    span("08T09", "08T10"),
    span("08T10", "09T11"),
    span("08T11", "08T12"),
    span("08T12", "08T13"),
  ];
  const { shown, hidden } = fit([...entries, span("09T09", "09T10"), span("09T10", "09T11")], WEEK, 3);
  expect(shown.map(({ row }) => row)).toEqual([0, 1, 1, 2]);
  expect([...hidden]).toEqual([["2027-03-08", 2]]);
});
