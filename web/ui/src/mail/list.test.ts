import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { jmap, JmapError, type Invocation } from "../jmap/client";
import { emails } from "./emails.svelte";
import { MailList, portions } from "./list.svelte";

/** The server's list. */
let ids: string[];
const asked: number[] = [];

beforeEach(() => {
  vi.useFakeTimers();
  ids = Array.from({ length: 1000 }, (_, index) => `M${index}`);
  asked.length = 0;
  vi.spyOn(jmap, "batch").mockImplementation(async (calls) => {
    const { position, limit } = calls[0][1] as { position: number; limit: number };
    asked.push(position);
    const page = ids.slice(position, position + limit);
    const list = page.map((id) => ({ id, threadId: id, mailboxIds: {}, keywords: {} }));
    return [
      ["Email/query", { ids: page, total: ids.length }, "query"],
      ["Email/get", { list, state: "1" }, "found"],
    ] as Invocation[];
  });
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

const list = () => new MailList({ filter: {}, sort: "newest", collapseThreads: false });
async function show(list: MailList, first: number, last: number) {
  const shown = list.show(first, last);
  await vi.runAllTimersAsync();
  await shown;
}

test("rows are loaded where they are looked at", async () => {
  const mail = list();
  await show(mail, 0, 0);
  expect(mail.total).toBe(1000);
  expect(mail.ids[0]).toBe("M0");
  await show(mail, 500, 510);
  expect(mail.ids[505]).toBe("M505");
  expect(mail.ids[300]).toBeUndefined();
  expect(emails.get("M505")?.threadId).toBe("M505");
});

test("rows that were only passed are not loaded", async () => {
  const mail = list();
  await show(mail, 0, 0);
  asked.length = 0;
  void mail.show(300, 310);
  await show(mail, 800, 810);
  expect(asked.every((position) => position >= 720)).toBe(true);
});

test("rows whose Emails were forgotten are read again", async () => {
  const mail = list();
  await show(mail, 0, 10);
  emails.forget(["M5"]);
  await show(mail, 0, 10);
  expect(emails.has("M5")).toBe(true);
});

test("a refresh reads what is on screen and forgets the rest", async () => {
  const mail = list();
  await show(mail, 0, 10);
  await show(mail, 500, 510);
  ids.unshift("new");
  await mail.refresh();
  expect(mail.total).toBe(1001);
  expect(mail.ids[505]).toBe("M504");
  expect(mail.ids[0]).toBeUndefined();
});

test("removed rows close the gap", async () => {
  const mail = list();
  await show(mail, 0, 10);
  mail.remove(new Set(["M1", "M2"]));
  expect(mail.ids.slice(0, 3)).toEqual(["M0", "M3", "M4"]);
  expect(mail.total).toBe(998);
});

test("an answer from before a refresh is dropped", async () => {
  const mail = list();
  await show(mail, 0, 0);
  const late = mail.show(100, 110);
  vi.advanceTimersByTime(50);
  ids = ["only"];
  await mail.refresh();
  await vi.runAllTimersAsync();
  await late;
  expect(mail.total).toBe(1);
});

test("a page is rendered in portions", () => {
  const page = { position: 60, ids: ["a", "b", "c"], total: 99 };
  expect(portions(page, 2)).toEqual([
    { position: 60, ids: ["a", "b"], total: 99 },
    { position: 62, ids: ["c"], total: 99 },
  ]);
  expect(portions({ position: 0, ids: [], total: 0 }, 2)).toHaveLength(1);
});

test("rows on screen are asked for until a node answers", async () => {
  const mail = list();
  await show(mail, 0, 0);
  const unreachable = new JmapError("unreachable");
  vi.mocked(jmap.batch).mockRejectedValueOnce(unreachable).mockRejectedValueOnce(unreachable);
  await show(mail, 500, 510);
  expect(mail.ids[505]).toBe("M505");
});

test("a refresh that fails leaves no row on screen empty", async () => {
  const mail = list();
  await show(mail, 0, 0);
  const late = mail.show(500, 510);
  vi.advanceTimersByTime(50);
  vi.mocked(jmap.batch).mockRejectedValueOnce(new JmapError("unreachable"));
  const refreshed = mail.refresh();
  await vi.runAllTimersAsync();
  await Promise.all([late, refreshed]);
  expect(mail.ids[505]).toBe("M505");
});

test("rows that are looked at while a refresh is under way are there after it", async () => {
  const mail = list();
  await show(mail, 0, 10);
  const answer = vi.mocked(jmap.batch).getMockImplementation()!;
  vi.mocked(jmap.batch).mockImplementationOnce(async (calls) => {
    await new Promise((done) => setTimeout(done, 1_000));
    return answer(calls);
  });
  const refreshed = mail.refresh();
  const shown = mail.show(500, 510);
  await vi.runAllTimersAsync();
  await Promise.all([refreshed, shown]);
  expect(mail.ids[505]).toBe("M505");
  expect(mail.ids[5]).toBe("M5");
});

test("a refresh that ends while a page is being rendered leaves no row on screen empty", async () => {
  const mail = list();
  await show(mail, 0, 10);
  const answer = vi.mocked(jmap.batch).getMockImplementation()!;
  let release = () => {};
  vi.mocked(jmap.batch).mockImplementationOnce(async (calls) => {
    await new Promise<void>((done) => (release = done));
    return answer(calls);
  });
  const refreshed = mail.refresh();
  const shown = mail.show(480, 490);
  while (mail.ids[480] === undefined) await vi.advanceTimersToNextTimerAsync();
  expect(mail.ids[539]).toBeUndefined();
  release();
  await vi.runAllTimersAsync();
  await Promise.all([refreshed, shown]);
  expect(mail.ids.slice(480, 491)).toEqual(ids.slice(480, 491));
});
