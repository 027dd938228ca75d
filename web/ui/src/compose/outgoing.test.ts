import { expect, test } from "vitest";
import { toasts } from "../ui/toasts.svelte";
import { allSent, whileSending } from "./outgoing";

const asks = () => !dispatchEvent(new Event("beforeunload", { cancelable: true }));

test("leaving is questioned until the last message is accepted or refused", async () => {
  let [accept, refuse] = [() => {}, () => {}];
  const one = whileSending(() => new Promise<void>((resolve) => (accept = resolve)));
  const other = whileSending(() => new Promise<void>((_, reject) => (refuse = reject))).catch(() => {});
  accept();
  await one;
  expect([asks(), toasts.length]).toEqual([true, 1]);
  refuse();
  await Promise.all([other, allSent()]);
  expect([asks(), toasts.length]).toEqual([false, 0]);
});
