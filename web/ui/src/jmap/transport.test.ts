import { afterEach, expect, test, vi } from "vitest";
import { JmapError } from "./errors";
import { request } from "./transport";

const pauses: number[] = [];
const attempts = (repeatable: boolean) => ({
  repeatable,
  reached: () => undefined,
  pause: async (ms: number) => void pauses.push(ms),
});
const answers = (...statuses: (number | null)[]) =>
  vi.spyOn(globalThis, "fetch").mockImplementation(async () => {
    const status = statuses.shift();
    if (!status) throw new TypeError("connection refused");
    return new Response("{}", { status });
  });
afterEach(() => {
  vi.restoreAllMocks();
  pauses.length = 0;
});

test("what only reads is repeated until a node answers", async () => {
  const fetch = answers(null, 503, 502, 200);
  expect((await request("/jmap/api", {}, attempts(true))).status).toBe(200);
  expect(fetch).toHaveBeenCalledTimes(4);
  expect(pauses).toHaveLength(3);
});

test("what changes something is sent once", async () => {
  const fetch = answers(502, 200);
  await expect(request("/jmap/api", {}, attempts(false))).rejects.toEqual(new JmapError("unreachable"));
  expect(fetch).toHaveBeenCalledTimes(1);
});

test("a login has ended when the latest cookie is refused too", async () => {
  const fetch = answers(401, 401);
  await expect(request("/jmap/api", {}, attempts(true))).rejects.toEqual(new JmapError("signedOut"));
  expect(fetch).toHaveBeenCalledTimes(2);
});

test("a request with a cookie that was just replaced is sent again", async () => {
  answers(401, 200);
  expect((await request("/jmap/api", {}, attempts(false))).status).toBe(200);
});

test("repetitions end", async () => {
  answers();
  await expect(request("/jmap/api", {}, attempts(true))).rejects.toEqual(new JmapError("unreachable"));
});
