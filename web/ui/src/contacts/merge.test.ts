import { expect, test, vi } from "vitest";
import { jmap, JmapError } from "../jmap/client";
import type { Card } from "./card";
import { changes, toForm } from "./form";
import { mergeForm } from "./merge";
import { updateCard } from "./server";

const card = (numbers: string[], note = "old"): Card => ({
  id: "c",
  phones: Object.fromEntries(numbers.map((number, at) => [`k${at + 1}`, { number }])),
  notes: { k1: { note } },
});
const opened = card(["111", "222"]);

test.each([
  [
    ["333", "111", "222"],
    ["333", "119", "222"],
  ],
  [["222"], ["222", "119"]],
  [["111"], ["119"]],
  [
    ["115", "222"],
    ["115", "222", "119"],
  ],
  [
    ["119", "222"],
    ["119", "222"],
  ],
])("111 becomes 119 while a phone stores %j", (stored, expected) => {
  const typed = toForm(opened);
  typed.phones[0].value = "119";
  expect(mergeForm(opened, typed, card(stored)).phones.map(({ value }) => value)).toEqual(expected);
});

test("a removal takes the number that was shown, and two notes are both kept", () => {
  const typed = { ...toForm(opened), note: "mine" };
  typed.phones.shift();
  const current = { ...card(["333", "111", "222"], "theirs"), name: { full: "Al Bee" } };
  expect(changes(current, mergeForm(opened, typed, current))).toEqual({
    phones: { k1: { number: "333" }, k3: { number: "222" } },
    notes: { k1: { note: "mine\n\ntheirs" } },
  });
});

test("a card that changes between reading and saving is read again", async () => {
  const call = vi
    .spyOn(jmap, "call")
    .mockResolvedValueOnce({ list: [opened], state: "1" })
    .mockRejectedValueOnce(new JmapError("stateMismatch"))
    .mockResolvedValueOnce({ list: [card(["333"])], state: "2" })
    .mockResolvedValueOnce({});
  await updateCard("c", ({ phones }) => ({ phones }));
  expect(call.mock.lastCall?.[1]).toEqual({
    ifInState: "2",
    update: { c: { phones: { k1: { number: "333" } } } },
  });
});
