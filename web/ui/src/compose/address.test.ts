import { expect, test } from "vitest";
import { formatAddress, isAddress, parseAddresses, unique } from "./address";

test("lists are split outside of quotes and brackets", () => {
  const { addresses, rest } = parseAddresses(
    'Ann <ann@a.org>, "Doe, Jo \\"J\\"" <jo@b.org>; bob@c.org\nnobody',
  );
  expect(addresses).toEqual([
    { name: "Ann", email: "ann@a.org" },
    { name: 'Doe, Jo "J"', email: "jo@b.org" },
    { name: null, email: "bob@c.org" },
  ]);
  expect(rest).toEqual(["nobody"]);
});

test("bare addresses may be separated by spaces", () => {
  expect(parseAddresses("a@x.org b@x.org").addresses.map((each) => each.email)).toEqual([
    "a@x.org",
    "b@x.org",
  ]);
});

test("what is written is read again", () => {
  for (const name of ["Ann", "Doe, John", 'A "B" C\\D', "Ärzte (Süd)", "a@b"]) {
    const address = { name, email: "x@example.org" };
    expect(parseAddresses(formatAddress(address)).addresses).toEqual([address]);
  }
});

test("addresses are recognised", () => {
  for (const good of ["a@b", "ä@müller.de", "a+b@c.d"]) expect(isAddress(good)).toBe(true);
  for (const bad of ["a", "a@", "@b", "a b@c", "a@b@c", "<a@b>"]) expect(isAddress(bad)).toBe(false);
});

test("each address stays once, whatever its case", () => {
  const people = ["a@x", "A@X", "b@x", "c@x"].map((email) => ({ name: null, email }));
  expect(unique(people, ["B@x"]).map((each) => each.email)).toEqual(["a@x", "c@x"]);
});

test.each([
  ["Stone, Bob <b@x.test>; Chen, Mia <m@x.test>", "Stone, Bob", "Chen, Mia"],
  ["Stone, Bob (Sales, EU) <b@x.test>, Chen, Mia <m@x.test>,", "Stone, Bob (Sales, EU)", "Chen, Mia"],
  ["To: 'Bob' <b@x.test<mailto:b@x.test>>\r\nCc: Mia [mailto:m@x.test]", "Bob", "Mia"],
  ["Bob <b@x.test> Mia <m@x.test>", "Bob", "Mia"],
  ["Bob\tStone\tb@x.test\t42\r\nm@x.test\tMia\r\n", "Bob Stone", "Mia"],
  ["Bob (b@x.test)；m@x.test (Mia)", "Bob", "Mia"],
  ["\u202ab@x.test\u202c\tm@x.test", null, null],
  ["b@x.test Mia <m@x.test>", null, "Mia"],
  ["'b@x.test'; \"m@x.test\"", null, null],
])("the pasted list %j", (text, bob, mia) => {
  const addresses = [
    { name: bob, email: "b@x.test" },
    { name: mia, email: "m@x.test" },
  ];
  expect(parseAddresses(text)).toEqual({ addresses, rest: [] });
});

test("names without an address are not dropped", () => {
  expect(parseAddresses("Omar; Bob <b@x>, Eve, m@x, Cut <c@").rest).toEqual(["Omar", "Eve", "Cut <c@"]);
});
