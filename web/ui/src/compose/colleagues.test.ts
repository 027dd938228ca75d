import { afterEach, expect, test, vi } from "vitest";
import { jmap, JmapError } from "../jmap/client";
import { colleagues, lookUp, withColleagues } from "./colleagues.svelte";

afterEach(() => void vi.restoreAllMocks());

const BOB = { name: "Bob Keller", email: "bob@example.org", kind: "individual" };
const BOARD = { name: null, email: "board@example.org", kind: "group" };

test("colleagues follow known people, lend them their names, and are not shown to the next user", async () => {
  jmap.account = "A";
  vi.spyOn(jmap, "call").mockResolvedValue({ list: [BOARD, BOB] });
  await Promise.all(["b", "bo"].map(lookUp));
  expect(withColleagues([{ name: null, email: "Bob@example.org", weight: 1 }])).toEqual([
    { name: "Bob Keller", email: "Bob@example.org", weight: 1 },
    { name: null, email: "board@example.org", weight: 0 },
  ]);

  jmap.account = "B";
  expect(colleagues()).toEqual([]);
});

test("a text is asked for again only after a failure", async () => {
  const call = vi.spyOn(jmap, "call");
  call.mockRejectedValueOnce(new JmapError("serverFail")).mockResolvedValue({ list: [] });
  expect([await lookUp("kell"), await lookUp("kell"), await lookUp(" Kell")]).toEqual([false, true, true]);
  expect(call).toHaveBeenCalledTimes(2);
});
