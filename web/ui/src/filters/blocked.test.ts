import { expect, test } from "vitest";
import { isBlockable, readBlocked, withBlocked } from "./blocked";

const SENDERS = ["eve@example.net", '"a\\"]; discard; #$&"@example.net'];

test.each([
  ["", ""],
  ["", '# require "x";\nkeep;'],
  ['require "fileinto";', ' # mine\r\nfileinto "require;";'],
  ['/* a;\n */ REQUIRE ["copy", # why;\n "comparator-i;ascii-numeric"];\nrequire "body";', "keep;"],
])("senders are blocked after %j, and the script is otherwise unchanged", (head, rest) => {
  const script = withBlocked(withBlocked(head + rest, ["old@example.net"]), SENDERS);
  expect(script).toBe(head + withBlocked("", SENDERS) + rest);
  expect(readBlocked(script.replace(/\r?\n/g, "\r\n"))).toEqual(SENDERS);
  expect(withBlocked(script, [])).toBe(head + rest);
});

test("a section that was edited by hand is left alone", () => {
  const edited = withBlocked("keep;", SENDERS).replace("stop;", "");
  expect([readBlocked(edited), withBlocked(edited, [])]).toEqual([[], edited]);
});

test("only addresses that stay text can be blocked", () => {
  expect([...SENDERS, "", "eve", "a\n@b", "${x}bob@example.org"].filter(isBlockable)).toEqual(SENDERS);
});
