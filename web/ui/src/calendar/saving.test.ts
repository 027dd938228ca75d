import { afterEach, expect, test, vi } from "vitest";
import { jmap, JmapError } from "../jmap/client";
import { verdict } from "./editor/busy";
import { draggedTimes, formOf, problemOf, type Form } from "./editor/form";
import { patchOf } from "./editor/patch";
import { NONE, presets, repetitionOf, rulesOf, shiftedBy } from "./editor/repetition";
import { reasonOf, update } from "./saving";
import { eventsBetween } from "./server";
import type { CalendarEvent, RecurrenceRule } from "./types";
import { wallTime } from "./zone";

vi.mock("./limits", async (original) => ({ ...(await original<object>()), RETRY_PAUSES_MS: [0] }));
vi.mock("./server", async (original) => ({ ...(await original<object>()), eventsBetween: vi.fn() }));
afterEach(() => void vi.restoreAllMocks());

const EVENT: CalendarEvent = {
  ...{ accountId: "A", id: "E1", baseEventId: "E", uid: "u", version: "1", calendarIds: { c: true } },
  ...{ ownStatus: null, webLinks: [] },
  ...{ start: "2027-03-08T10:00:00", recurrenceId: "2027-03-08T10:00:00", timeZone: "Asia/Tokyo" },
  ...{ duration: "PT60M", utcStart: "2027-03-08T01:00:00Z", utcEnd: "2027-03-08T02:00:00Z" },
  ...{ title: "Choir", description: null, color: null, status: null, freeBusyStatus: null },
  ...{ showWithoutTime: false, mayEdit: true, isOrigin: true },
  privacy: "secret",
  locations: { x: { name: "Hall" } },
  recurrenceRules: [{ frequency: "yearly", byDay: [{ day: "mo", nthOfPeriod: 10 }] }],
  alerts: { a: { trigger: { "@type": "OffsetTrigger", offset: "-PT5M", relativeTo: "end" } } },
  participants: { "b/1": { email: "bob@example.org", roles: { attendee: true } } },
};
const FORM = formOf(EVENT);
const patch = (changed: Partial<Form>, current = EVENT) => patchOf(FORM, { ...FORM, ...changed }, current);
const NEXT_DAY = { ...FORM, times: { ...FORM.times, startDay: "2027-03-09", endDay: "2027-03-09" } };

test("a patch names only what the user changed", () => {
  expect(patch({})).toEqual({});
  expect(patch(NEXT_DAY)).toEqual({ start: "2027-03-09T10:00:00" });
  expect(patch({ place: "Church", attendees: [] })).toEqual({
    "locations/x/name": "Church",
    "participants/b~11": null,
  });
  expect(
    Object.values(patch({ reminders: [...FORM.reminders, { when: 1440, byMail: false }] })),
  ).toMatchObject([{ trigger: { offset: "-P1D" } }]);
});

test("a reminder that becomes one by mail is replaced, and others stay", () => {
  const alerts = { ...EVENT.alerts, b: { trigger: { "@type": "OffsetTrigger", offset: "-PT10M" } } } as const;
  const before = formOf({ ...EVENT, alerts });
  const byMail = { when: 10, byMail: true };
  const after = { ...before, reminders: [before.reminders[0], byMail, byMail] };
  const { "alerts/b": removed, ...added } = patchOf(before, after, { ...EVENT, alerts });
  expect(removed).toBeNull();
  expect(Object.values(added)).toMatchObject([{ action: "email", trigger: { offset: "-PT10M" } }]);
});

test("the weekdays of a series move with it", () => {
  const moved = (days: number) => shiftedBy({ ...NONE, frequency: "weekly", days: ["mo", "fr"] }, days)?.days;
  expect([1, -2, 9, 0, -14].map(moved)).toEqual([
    ["tu", "sa"],
    ["we", "sa"],
    ["su", "we"],
    undefined,
    undefined,
  ]);
});

test("an attendee who is there already is not added again", () => {
  const eve = { email: "eve@example.org", name: null, isOptional: false };
  const participants = { ...EVENT.participants, e: { email: "Eve@example.org", roles: {} } };
  expect(patch({ attendees: [...FORM.attendees, eve] }, { ...EVENT, participants })).toEqual({});
});

test("a dragged event keeps its zone", () => {
  const [start, end] = ["03", "05"].map((hour) => wallTime(new Date(`2027-03-08T${hour}:00:00Z`)));
  const times = draggedTimes(EVENT, { start, end, isAllDay: false });
  expect(patch({ times })).toEqual({ start: "2027-03-08T12:00:00", duration: "PT2H" });
});

test("each preset is recognised from its rule", () => {
  for (const preset of presets("2027-03-26"))
    expect(repetitionOf(rulesOf(preset, "2027-03-26"), "2027-03-26")).toEqual(preset);
  expect(FORM.repetition.frequency).toBe("other");
});

test("a changed rule keeps the parts that the user left alone", () => {
  // The second Monday, moved to a Thursday.
  const moved = {
    start: "2027-03-18T10:00:00",
    utcStart: "2027-03-18T01:00:00Z",
    utcEnd: "2027-03-18T02:00:00Z",
  };
  const changed = (rule: RecurrenceRule, fields: Partial<Form["repetition"]>) => {
    const event = { ...EVENT, ...moved, recurrenceRules: [rule] };
    const form = formOf(event);
    return patchOf(form, { ...form, repetition: { ...form.repetition, ...fields } }, event).recurrenceRules;
  };
  const nth: RecurrenceRule = { frequency: "monthly", byDay: [{ day: "mo", nthOfPeriod: 2 }] };
  expect(changed(nth, { ends: "count", count: 3 })).toEqual([{ ...nth, count: 3 }]);
  expect(changed({ frequency: "monthly" }, { monthly: "nth" })).toMatchObject([nth]);
  const ending: RecurrenceRule = { frequency: "monthly", byMonthDay: [8], until: "2027-09-08T09:59:59" };
  expect(changed(ending, { interval: 2 })).toEqual([{ ...ending, interval: 2 }]);
  expect(repetitionOf([{ frequency: "yearly", rscale: "hebrew" }], "2027-03-08").frequency).toBe("other");
});

test("an event in the hour that occurs twice can be renamed", () => {
  const night = {
    start: "2027-10-31T02:30:00",
    utcStart: "2027-10-31T00:30:00Z",
    utcEnd: "2027-10-31T01:15:00Z",
  };
  const form = formOf({ ...EVENT, ...night, timeZone: "Europe/Berlin" });
  expect(problemOf({ ...form, title: "Watch" }, form)).toBeNull();
});

test("an answer is changed under the address that gave it", () => {
  const own = { roles: { attendee: true }, isSelf: true };
  const participants = { real: own, mask: { ...own, participationStatus: "accepted" as const } };
  const event = { ...EVENT, isOrigin: false, participants };
  expect(patchOf(formOf(event), { ...formOf(event), answer: "declined" }, event)).toEqual({
    "participants/mask/participationStatus": "declined",
  });
});

test("an event does not collide with itself", () => {
  expect(verdict([[10, 20]], [10, 20], [10, 20])).toBeNull();
  expect(verdict([[10, 20]], [15, 25], [10, 20])).toBe("free");
  expect(verdict([[10, 22]], [15, 25], [10, 20])).toBe("busy");
});

const MISMATCH = { notUpdated: { E1: { type: "versionMismatch" } } };
const NEWER = { list: [{ ...EVENT, version: "2" }] };

/** Answers calls in turn; returns the `ifVersion` of those that had one. */
function node(...answers: object[]) {
  const versions: string[] = [];
  vi.spyOn(jmap, "call").mockImplementation(async (_, args: { ifVersion?: { E1: string } }) => {
    if (args.ifVersion) versions.push(args.ifVersion.E1);
    if (answers[0] instanceof Error) throw answers.shift();
    return answers.shift();
  });
  return versions;
}

test("a change is applied again after another's", async () => {
  const versions = node(MISMATCH, NEWER, {});
  await update(EVENT, NEXT_DAY, "all");
  expect(versions).toEqual(["1", "2"]);
});

test("a series is not moved again after a lost response", async () => {
  const moved = {
    start: "2027-03-09T10:00:00",
    utcStart: "2027-03-09T01:00:00Z",
    utcEnd: "2027-03-09T02:00:00Z",
  };
  vi.mocked(eventsBetween)
    .mockResolvedValueOnce([{ ...EVENT, ...moved }])
    .mockResolvedValueOnce([]);
  let versions = node(new JmapError("unreachable"), MISMATCH);
  await update(EVENT, NEXT_DAY, "all");
  expect(versions).toEqual(["1", "1"]);

  versions = node(new JmapError("unreachable"), MISMATCH, NEWER);
  await expect(update(EVENT, NEXT_DAY, "all")).rejects.toMatchObject({ type: "versionMismatch" });
  expect(versions).toEqual(["1", "1"]);
});

test("what is typed after a split whose response was lost goes to the new series", async () => {
  const [event, sent] = [
    { ...EVENT, id: "E2" },
    { ...FORM, title: "Band" },
  ];
  node(new JmapError("unreachable"), new JmapError("unreachable"));
  await expect(update(event, sent, "following")).rejects.toMatchObject({ type: "unreachable" });

  vi.mocked(eventsBetween).mockResolvedValue([{ ...EVENT, id: "F2", baseEventId: "F", title: "Band" }]);
  node({ notUpdated: { E2: { type: "notFound" } } }, {});
  await update(event, { ...sent, place: "Church" }, "following");
  expect(vi.mocked(jmap.call).mock.lastCall?.[1]).toHaveProperty("update", {
    F2: { "locations/x/name": "Church" },
  });
});

test("what is taken back after a save whose response was lost is taken back on the node", async () => {
  const [event, after] = [
    { ...EVENT, id: "E3" },
    { ...FORM, title: "Band" },
  ];
  node(new JmapError("unreachable"), new JmapError("unreachable"));
  await expect(update(event, { ...after, description: "Secret" }, "this")).rejects.toThrow();

  vi.mocked(eventsBetween).mockResolvedValue([
    { ...event, title: "Band", description: "Secret" } as CalendarEvent,
  ]);
  node({ notUpdated: { E3: { type: "versionMismatch" } } }, {});
  await update(event, after, "this");
  expect(vi.mocked(jmap.call).mock.lastCall?.[1]).toHaveProperty("update", {
    E3: { description: FORM.description },
  });
});

test("another event that looks like a save whose response was lost is not changed", async () => {
  const [event, sent] = [
    { ...EVENT, id: "E4" },
    { ...FORM, title: "Band" },
  ];
  node(new JmapError("unreachable"), new JmapError("unreachable"));
  await expect(update(event, sent, "all")).rejects.toThrow();

  vi.mocked(eventsBetween).mockResolvedValue([
    { ...EVENT, id: "G", uid: "other", title: "Band" } as CalendarEvent,
  ]);
  node({ notUpdated: { E4: { type: "versionMismatch" } } }, NEWER, {});
  await update(event, { ...sent, place: "Church" }, "all");
  expect(vi.mocked(jmap.call).mock.lastCall?.[1]).toHaveProperty("update.E4.title", "Band");
});

test("a share that has ended is named", () => {
  expect(reasonOf(new JmapError("accountNotFound"))).toContain("no longer shared");
});
