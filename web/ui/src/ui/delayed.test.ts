import { expect, test, vi } from "vitest";
import { finishDelayed, unlessUndone } from "./delayed";
import { toasts } from "./toasts.svelte";

test("a change is made once, and never after Undo", async () => {
  const [taken, made, undone] = [vi.fn(async () => {}), vi.fn(async () => {}), vi.fn()];
  unlessUndone("taken back", taken, undone);
  toasts.at(-1)!.action!.run();
  unlessUndone("made", made, undone);
  expect(made).not.toHaveBeenCalled();
  await Promise.all([finishDelayed(), finishDelayed()]);
  expect([taken, made, undone].map((call) => call.mock.calls.length)).toEqual([0, 1, 1]);
});
