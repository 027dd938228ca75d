import { expect, test } from "vitest";
import { reverted } from "./revert";

const settings = [
  { name: "dnsbl", is_list: true, cluster: ["new", "later"] },
  { name: "relay", is_list: false, cluster: ["later"] },
];
const undo = (name: string, removed: string[], added: string[]) =>
  reverted([{ name, removed, added }], settings);

test("a single value returns or is unset, and a list keeps later items", () => {
  expect(undo("relay", ["old"], ["new"])).toEqual({ relay: ["old"] });
  expect(undo("relay", [], ["new"])).toEqual({ relay: [] });
  expect(undo("dnsbl", ["old"], ["new"])).toEqual({ dnsbl: ["later", "old"] });
});

test("what the history does not have is not reverted", () => {
  expect(undo("dnsbl", ["(secret).zone"], [])).toBeNull();
  expect(undo("dnsbl", ["old", "and 7 more"], [])).toBeNull();
  expect(undo("unknown", ["old"], [])).toBeNull();
});
