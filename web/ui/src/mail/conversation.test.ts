import { afterEach, expect, test, vi } from "vitest";
import { jmap, type Invocation } from "../jmap/client";
import { Conversation, type FullEmail } from "./conversation.svelte";
import { emails } from "./emails.svelte";

afterEach(() => vi.restoreAllMocks());

const email = (id: string, day: number) =>
  ({
    id,
    threadId: "T",
    mailboxIds: { in: true },
    keywords: {},
    receivedAt: `2026-01-0${day}`,
  }) as unknown as FullEmail;
const changes = (more: object) => ({ state: "2", created: [], updated: [], destroyed: [], ...more });

test("an open conversation reads only messages that are new", async () => {
  vi.spyOn(jmap, "batch").mockImplementation(async () => {
    const list = [email("b", 2), email("a", 1)];
    const thread = ["Thread/get", { list: [{ id: "T", emailIds: ["a", "b"] }] }, "thread"];
    return [[], thread, ["Email/get", { list }, "emails"]] as unknown as Invocation[];
  });
  const asked: unknown[] = [];
  vi.spyOn(jmap, "call").mockImplementation(async (method, args) => {
    asked.push([method, (args as { ids: string[] }).ids]);
    return { list: method === "Thread/get" ? [{ id: "T", emailIds: ["a", "b", "c"] }] : [email("c", 3)] };
  });
  const conversation = new Conversation("a", true, ["trash"]);
  const shown = () => conversation.messages.map(({ id }) => id).join("");
  await conversation.load();
  expect(shown()).toBe("ab");

  await conversation.refresh(changes({ updated: ["x"] }));
  expect(asked).toEqual([]);
  await conversation.refresh(changes({ created: ["c"] }));
  expect(asked).toEqual([
    ["Thread/get", ["T"]],
    ["Email/get", ["c"]],
  ]);
  emails.patch("b", { mailboxIds: { trash: true } });
  await conversation.refresh(changes({ updated: ["b"], destroyed: ["c"] }));
  expect(shown()).toBe("a");
  expect(asked.length).toBe(2);
});

test("a long conversation is read in parts, and edited whole", async () => {
  const threads = [{ id: "T", emailIds: Array.from({ length: 1001 }, (_, at) => `e${at}`) }];
  vi.spyOn(jmap, "batch").mockResolvedValue([
    ["Email/get", {}, "email"],
    ["Thread/get", { list: threads }, "thread"],
    ["error", { type: "requestTooLarge" }, "emails"],
  ]);
  vi.spyOn(jmap, "call").mockImplementation(async (method, args) => ({
    list: method === "Thread/get" ? threads : (args as { ids: string[] }).ids.map((id) => email(id, 1)),
  }));
  const conversation = new Conversation("e5", true, []);
  await conversation.load();
  expect(conversation.gap).toEqual({ count: 900, after: "e5" });
  await Promise.all([conversation.loadOlder(), conversation.loadOlder()]);
  expect(conversation.messages.map(({ id }) => id)).toEqual(["e5", ...threads[0].emailIds.slice(-200)]);
  expect([emails.isPartial("e5"), (await conversation.members()).length]).toEqual([true, 1001]);
});
