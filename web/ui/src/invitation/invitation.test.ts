import { expect, test } from "vitest";
import { answerTo, dateOf, weekdaysOf, type Invitation } from "./invitation";

test("days and times without a zone are shown as they are written", () => {
  expect(dateOf("2026-01-05").getDate()).toBe(5);
  expect(dateOf("2026-01-05T10:00:00").getHours()).toBe(10);
});

test("an answer repeats what names the event, and a name stays a name", () => {
  const invitation = { replyZones: "", replyProperties: "UID:1@x\r\nSEQUENCE:2\r\n" } as Invitation;
  const long = "ä".repeat(60);
  const answer = answerTo(invitation, { name: `An"n\r\nX:${long}`, email: "ann@x.test" }, "ACCEPTED");
  expect(answer.split("\r\n").filter((line) => new TextEncoder().encode(line).length > 75)).toEqual([]);
  expect(answer.replaceAll("\r\n ", "")).toContain(
    `Z\r\nUID:1@x\r\nSEQUENCE:2\r\nATTENDEE;PARTSTAT=ACCEPTED;CN="AnnX:${long}":mailto:ann@x.test\r\nEND:VEVENT`,
  );
});

test("the days of a series move with its start into the reader's zone", () => {
  expect(weekdaysOf("2027-01-11", ["SU", "MO", "FR"])).toEqual([1, 5, 7]);
  const inTokyo = new Date(2027, 0, 11, 8);
  expect(weekdaysOf("2027-01-10T23:00:00Z", ["SU", "SA"], inTokyo)).toEqual([1, 7]);
});
