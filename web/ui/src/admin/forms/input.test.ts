import { expect, test } from "vitest";
import { addressesIn } from "./input";

test.each([
  "a@x.org\r\nb@x.org\n\n",
  " a@x.org,b@x.org; a@x.org",
  "a@x.org\tb@x.org",
  '"Lee, Ann" <a@x.org>, Bob B <b@x.org>',
  "Lee, Ann <a@x.org>; Berg, Bob <b@x.org>",
  "a@x.org, Bob <b@x.org>",
])("pasted addresses: %j", (text) => expect(addressesIn(text)).toEqual(["a@x.org", "b@x.org"]));

test("a quoted local part stays whole, and a typo is left for the node to reject", () => {
  expect(addressesIn('"a, b"@x.org bob')).toEqual(['"a, b"@x.org', "bob"]);
  expect(addressesIn(" \n")).toEqual([]);
});
