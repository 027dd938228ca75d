import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { jmap, JmapError } from "../jmap/client";
import { copyNewest } from "./copying";
import { startUpkeep } from "./upkeep";

vi.mock("./copying", () => ({ copyNewest: vi.fn() }));
vi.mock("../push/page", () => ({ renewPush: async () => undefined }));

const copy = vi.mocked(copyNewest);
let change: () => void;
let stop: () => void;

/** How many runs begin within that time. */
async function runsIn(seconds: number): Promise<number> {
  const before = copy.mock.calls.length;
  await vi.advanceTimersByTimeAsync(seconds * 1000);
  return copy.mock.calls.length - before;
}

beforeEach(() => {
  vi.useFakeTimers();
  copy.mockReset().mockResolvedValue();
  vi.spyOn(jmap, "onChange").mockImplementation((listener) => {
    change = () => listener({ Email: "" });
    return () => undefined;
  });
  stop = startUpkeep();
});
afterEach(() => {
  stop();
  vi.useRealTimers();
});

test("a failed copy is retried with growing delays until it succeeds", async () => {
  copy.mockRejectedValue(new JmapError("limit"));
  for (const seconds of [2, 4, 8, 16, 32, 64, 128, 256, 512, 600, 600]) expect(await runsIn(seconds)).toBe(1);
  copy.mockResolvedValue();
  expect(await runsIn(3600)).toBe(1);
});

test("a change does not wait for a retry", async () => {
  copy.mockRejectedValue(new JmapError("serverFail"));
  await runsIn(62);
  change();
  change();
  expect(await runsIn(2)).toBe(1);
});

test("a change during a run makes another run", async () => {
  copy.mockImplementationOnce(async () => change());
  expect(await runsIn(3600)).toBe(2);
});

test("nothing is retried after the login has ended", async () => {
  copy.mockRejectedValue(new JmapError("signedOut"));
  expect(await runsIn(3600)).toBe(1);
});

test("a run that fails after the stop is not retried", async () => {
  copy.mockImplementation(async () => {
    stop();
    throw new JmapError("unreachable");
  });
  expect(await runsIn(3600)).toBe(1);
});
