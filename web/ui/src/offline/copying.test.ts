import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { jmap, JmapError, type Mailbox } from "../jmap/client";
import { readEmails, type FullEmail } from "../mail/conversation.svelte";
import { mailboxes } from "../mail/mailboxes.svelte";
import { copyNewest } from "./copying";
import { emailPath } from "./reading";
import { LOGOUT_KEY } from "./storage";

vi.mock("../mail/conversation.svelte", () => ({ readEmails: vi.fn() }));
vi.mock("../mail/alternatives", () => ({ isHtmlEmpty: async () => false }));
vi.mock("../mail/parts", () => ({ hasStructuredParts: () => false }));
vi.mock("../mail/verdict", () => ({ readVerdict: async () => null }));

const IDS = ["a", "b", "c"];
const IMAGE = "/inline/1/2/3/4";
const stored = new Map<string, Response>();
/** Paths whose next request gets a 503. */
const failing = new Set<string>();
const copied = () => IDS.filter((id) => stored.has(emailPath(id)));
const frame = () => stored.get("/message/A/a?images=0&dark=0")?.clone().text();

beforeEach(() => {
  stored.clear();
  jmap.account = "A";
  mailboxes.all = [{ id: "inbox", role: "inbox" } as Mailbox];
  const cache = {
    keys: async () => [],
    match: async (path: string) => stored.get(path)?.clone(),
    put: async (path: string, response: Response) => void stored.set(path, response),
  };
  vi.stubGlobal("caches", { open: async () => cache });
  vi.stubGlobal("navigator", { locks: { request: (_: string, work: () => unknown) => work() } });
  vi.stubGlobal("fetch", async (url: string) => {
    if (failing.delete(url.split("?")[0])) return new Response("", { status: 503 });
    if (url === IMAGE) return new Response("GIF", { headers: { "content-type": "image/gif" } });
    return new Response(`<img src="https://example.org${IMAGE}">`);
  });
  vi.spyOn(jmap, "call").mockResolvedValue({ list: [] });
  vi.spyOn(jmap, "batch").mockImplementation(async () => [
    ["Email/query", { ids: IDS }, "0"],
    ["Email/get", { list: IDS.map((id) => ({ id })) }, "1"],
    ["Thread/get", { list: IDS.map((id) => ({ id, emailIds: [id] })) }, "2"],
  ]);
  vi.mocked(readEmails)
    .mockReset()
    .mockImplementation(async ([id]) => [{ id, htmlBody: [{ type: "text/html" }] } as FullEmail]);
});
afterEach(() => {
  vi.unstubAllGlobals();
  vi.useRealTimers();
});

test.each([
  ["HTML that is unavailable", () => failing.add("/message/A/a")],
  ["a limit of the server", () => vi.mocked(readEmails).mockRejectedValueOnce(new JmapError("limit"))],
])("%s fails the run but costs one message, which the next run copies", async (_, fail) => {
  fail();
  await expect(copyNewest()).rejects.toThrow();
  expect(copied()).toEqual(["b", "c"]);
  await copyNewest();
  expect(copied()).toEqual(IDS);
});

test("a message is copied without an unavailable image, and the next run adds it", async () => {
  failing.add(IMAGE);
  await expect(copyNewest()).rejects.toThrow();
  expect(copied()).toEqual(IDS);
  expect(await frame()).not.toContain("data:");
  await copyNewest();
  expect(await frame()).toContain("data:image/gif");
});

test("a run that gets the lock during a logout stores nothing", async () => {
  localStorage.setItem(LOGOUT_KEY, "1");
  await copyNewest().finally(() => localStorage.removeItem(LOGOUT_KEY));
  expect(stored.size).toBe(0);
});

test("a request that never ends gives up the lock", async () => {
  vi.useFakeTimers();
  vi.mocked(readEmails).mockReturnValueOnce(new Promise(() => undefined));
  const failure = copyNewest().catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  expect(await failure).toMatchObject({ type: "unreachable" });
});

test("a message that always takes too long does not keep the older ones from being copied", async () => {
  vi.useFakeTimers();
  vi.mocked(readEmails).mockImplementation(async ([id]) =>
    id === "b" ? new Promise(() => undefined) : [{ id, htmlBody: [] as unknown } as FullEmail],
  );
  for (let run = 0; run < 2; run++) {
    const failure = copyNewest().catch((error: unknown) => error);
    await vi.runAllTimersAsync();
    expect(await failure).toMatchObject({ type: "unreachable" });
  }
  expect(copied()).toEqual(["a", "c"]);
});

test("a run before the folders are loaded fails", async () => {
  mailboxes.all = [];
  await expect(copyNewest()).rejects.toThrow();
});
