import { flushSync } from "svelte";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { paged, resource, type Paged } from "./resource.svelte";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.restoreAllMocks();
  vi.useRealTimers();
});

test("polls only while the page is visible and the component exists", async () => {
  const hidden = vi.spyOn(document, "hidden", "get").mockReturnValue(false);
  const load = vi.fn(async () => 1);
  const destroy = $effect.root(() => void resource(load, { everyMs: 1000 }));
  flushSync();
  await vi.advanceTimersByTimeAsync(2500);
  hidden.mockReturnValue(true);
  await vi.advanceTimersByTimeAsync(9000);
  expect(load).toHaveBeenCalledTimes(3);
  hidden.mockReturnValue(false);
  document.dispatchEvent(new Event("visibilitychange"));
  destroy();
  await vi.advanceTimersByTimeAsync(9000);
  expect(load).toHaveBeenCalledTimes(4);
});

test("a new search starts at the first page, and a late response does not replace it", async () => {
  let search = $state("a");
  let list!: Paged<string>;
  async function load(cursor = "1") {
    const items = [search + cursor];
    await new Promise((done) => setTimeout(done, cursor === "1" ? 1 : 500));
    return { items, next: "2" };
  }
  const destroy = $effect.root(() => void (list = paged(load)));
  flushSync();
  await vi.runAllTimersAsync();
  list.next();
  await vi.runAllTimersAsync();
  expect(list.value).toEqual(["a2"]);
  void list.reload();
  flushSync(() => (search = "b"));
  await vi.runAllTimersAsync();
  expect([list.value, list.hasPrevious]).toEqual([["b1"], false]);
  destroy();
});
