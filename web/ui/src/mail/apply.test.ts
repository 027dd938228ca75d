import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { jmap, JmapError, type EmailSummary } from "../jmap/client";
import { applyEdit } from "./apply";
import { mark, move } from "./edits";
import { emails } from "./emails.svelte";

const email = (id: string) =>
  ({ id, threadId: id, mailboxIds: { inbox: true }, keywords: {} }) as unknown as EmailSummary;
const updates: object[] = [];
let refused: object | null = null;
/** Where the server has M1 when an edit is undone. */
let folder: string;

beforeEach(() => {
  folder = "archive";
  updates.length = 0;
  refused = null;
  vi.spyOn(jmap, "call").mockImplementation(async (method, args) => {
    if (method === "Email/get") return { list: [{ id: "M1", mailboxIds: { [folder]: true } }] } as never;
    updates.push((args as { update: object }).update);
    return { notUpdated: refused } as never;
  });
});
afterEach(() => void vi.restoreAllMocks());

test("an edit is shown at once and can be undone", async () => {
  emails.put([email("M1")]);
  const applied = applyEdit([emails.get("M1")!], move("archive", "inbox"));
  expect(emails.get("M1")!.mailboxIds).toEqual({ archive: true });
  await (
    await applied
  )();
  expect(emails.get("M1")!.mailboxIds).toEqual({ inbox: true });
  expect(updates).toEqual([
    { M1: { "mailboxIds/archive": true, "mailboxIds/inbox": null } },
    { M1: { "mailboxIds/inbox": true, "mailboxIds/archive": null } },
  ]);
});

test("undoing leaves an Email alone that was moved again", async () => {
  const undo = await applyEdit([email("M1")], move("archive", "inbox"));
  folder = "bills";
  expect(await undo()).toBe(1);
  expect(updates).toHaveLength(1);
});

test("a refused edit is taken back", async () => {
  emails.put([email("M1")]);
  refused = { M1: { type: "forbidden" } };
  await expect(applyEdit([emails.get("M1")!], mark({ $seen: true }))).rejects.toBeInstanceOf(JmapError);
  expect(emails.get("M1")!.keywords).toEqual({});
});

test("many Emails are changed in parts that the server takes", async () => {
  const many = Array.from({ length: 600 }, (_, index) => email(`M${index}`));
  const progress: number[] = [];
  await applyEdit(many, mark({ $seen: true }), (done) => progress.push(done));
  expect(updates.map((update) => Object.keys(update).length)).toEqual([250, 250, 100]);
  expect(progress).toEqual([250, 500, 600]);
});

test("nothing is sent when nothing changes", async () => {
  await applyEdit([email("M1")], mark({ $seen: false }));
  expect(updates).toEqual([]);
});
