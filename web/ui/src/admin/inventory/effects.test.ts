import { expect, test } from "vitest";
import { effects } from "./effects";

const items = [
  ["novelty", "vanishes"],
  ["password", "ends"],
  ["api-token", "stays"],
  ["forwarding", "ends"],
  ["redirect", "retained"],
].map(([kind, on_removal]) => ({ kind, text: kind, on_removal }));

test("a removal names every item, also one of a later release", () => {
  expect(effects("remove", items)).toEqual([
    ["stays", ["api-token"]],
    ["ends", ["password", "forwarding"]],
    ["retained", ["redirect"]],
    ["vanishes", ["novelty"]],
  ]);
});

test("disabling and the loss of a role name only what may surprise", () => {
  expect(effects("disable", items)).toEqual([
    ["works", ["forwarding"]],
    ["suspended", ["api-token", "redirect"]],
  ]);
  expect(effects("demote", items)).toEqual([["suspended", ["api-token"]]]);
});
