import { expect, test } from "vitest";
import { compileSearch, NOTHING } from "./search";
import { quoted } from "./searchSyntax";

const folders: Record<string, string> = {
  inbox: "F1",
  junk: "F4",
  trash: "F5",
  "Old post": "F6",
  "To Do": "F7",
};
const search = (text: string, hidden: string[] = []) =>
  compileSearch(text, {
    folder: (name) => folders[name],
    label: (name) => (name === "To Do" ? "$label4" : undefined),
    me: () => ["ann@example.org", "sales@example.org"],
    hidden,
    locale: "en-GB",
    now: new Date(2026, 11, 28, 12),
  });
const filter = (text: string) => search(text).filter;
const [and, or, not] = ["AND", "OR", "NOT"].map((operator) => (...conditions: object[]) => ({
  operator,
  conditions,
}));
const [a, b, c] = ["a", "b", "c"].map((text) => ({ text }));
const utc = (year: number, month: number, day: number) =>
  new Date(year, month - 1, day).toISOString().replace(".000", "");

test("words are searched everywhere but in Trash and Junk", () => {
  expect(search("garden", ["F4", "F5"]).filter).toEqual({
    operator: "AND",
    conditions: [{ text: "garden" }, { inMailboxOtherThan: ["F4", "F5"] }],
  });
});

test("operators", () => {
  expect(filter("from:ann")).toEqual({ from: "ann" });
  expect(filter('subject:"two words"')).toEqual({ subject: '"two words"' });
  expect(filter("filename:pdf")).toEqual({ attachmentName: "pdf" });
  expect(filter("HAS:attachment")).toEqual({ hasAttachment: true });
  expect(filter("is:unread")).toEqual({ notKeyword: "$seen" });
  expect(filter("larger:5M")).toEqual({ minSize: 5_000_000 });
  expect(search("in:inbox", ["F4"]).filter).toEqual({ inMailbox: "F1" });
});

test("days begin at midnight here", () => {
  const midnight = new Date(2026, 11, 20).toISOString().replace(".000", "");
  expect(filter("after:2026-12-20")).toEqual({ after: midnight });
  expect(filter("before:2026-12-20")).toEqual({ before: midnight });
});

test("a minus excludes", () => {
  expect(filter("-from:ann")).toEqual({ operator: "NOT", conditions: [{ from: "ann" }] });
});

test("an unknown folder has no mail", () => {
  expect(filter("in:nowhere")).toEqual({ operator: "NOT", conditions: [{}] });
});

test("a colon in a word is no operator", () => {
  const words = ["10:30", "https://a.example", "Re:"];
  expect(search(words.join(" "))).toEqual({ filter: and(...words.map((text) => ({ text }))), problems: [] });
});

test("a quote that is still being typed", () => {
  expect(filter('"two wo')).toEqual({ text: '"two wo"' });
});

test("an operator without a value is ignored until it has one", () => {
  expect(filter("garden from:")).toEqual({ text: "garden" });
  expect(filter("from: ann")).toEqual({ from: "ann" });
});

test.each([
  ["„liegt Straße“", { text: '"liegt Straße"' }],
  ["a b OR c", and(a, or(b, c))],
  ["(a AND b) OR c", or(and(a, b), c)],
  ["{a b} NOT c", and(or(a, b), not(c))],
  ["-(a OR b", not(or(a, b))],
  ["a) b OR", and(a, b)],
  ["a - b", and(a, b)],
  ["e-mail", { text: "e-mail" }],
  ["from:(omar OR mia)", or({ from: "omar" }, { from: "mia" })],
  ['"from: a OR b"', { text: '"from: a OR b"' }],
  ["to:me", or({ to: '"ann@example.org"' }, { to: '"sales@example.org"' })],
  ['label:"To Do"', { hasKeyword: "$label4" }],
  ['label:"Not seen"', { hasKeyword: "not=20seen" }],
  ["label:To Do a", and({ hasKeyword: "$label4" }, a)],
  ["before:Dec 25 a", and({ before: utc(2026, 12, 25) }, a)],
  ["(before:25 Dec 2025)", { before: utc(2025, 12, 25) }],
  ["after:March 3rd, 2024", { after: utc(2024, 3, 3) }],
  ["after:2026-02 17", and({ after: utc(2026, 2, 1) }, { text: "17" })],
  ["after:yesterday 17", and({ after: utc(2026, 12, 27) }, { text: "17" })],
  ["newer_than:2 weeks", { after: utc(2026, 12, 14) }],
  ["larger:5 MB", { minSize: 5_000_000 }],
  ["from:omar or from:mia", or({ from: "omar" }, { from: "mia" })],
  ["a and from:mia", and(a, { from: "mia" })],
  ["a or b", and(a, { text: "or" }, b)],
  ["ｆｒｏｍ：山田", { from: "山田" }],
  ["in:spam", { inMailbox: "F4" }],
  ["larger:1,5MB", { minSize: 1_500_000 }],
  ["older_than:1y", { before: utc(2025, 12, 28) }],
  ["newer_than:2w", { after: utc(2026, 12, 14) }],
  ["on:2026-02", { after: utc(2026, 2, 1), before: utc(2026, 3, 1) }],
])("%s", (text, expected) => expect(filter(text)).toEqual(expected));

test("naming Trash does not bring in Junk", () => {
  expect(search("in:trash OR a", ["F4", "F5"]).filter).toEqual(
    and(or({ inMailbox: "F5" }, a), { inMailboxOtherThan: ["F4"] }),
  );
  expect(search("in:any", ["F4", "F5"]).filter).toEqual({});
});

test.each([
  ["is:constructor", "value"],
  ["has:wings", "value"],
  ["before:2026-02-30", "date"],
  ["older_than:1x", "age"],
  ["larger:big", "size"],
  ["in:nowhere", "folder"],
  ["(".repeat(5000), "length"],
])("mistake %# is reported and finds nothing, even if negated", (text, kind) => {
  expect(search(`a -${text}`)).toMatchObject({ filter: NOTHING, problems: [{ kind }] });
});

test("an unknown operator is reported and searched as text", () => {
  expect(search("form:ann")).toEqual({
    filter: { text: "form:ann" },
    problems: [{ kind: "operator", text: "form:" }],
  });
});

test.each(["Tax (2026)", "-old", "to:do", "NOT", "OR"])("the name %s survives quoting", (name) => {
  expect(search(`in:${quoted(name)}`).problems).toEqual([{ kind: "folder", text: name }]);
});

test.each([
  ["from:a,b", or({ from: "a" }, { from: "b" })],
  ["-cc:a、b, c", and(not(or({ cc: "a" }, { cc: "b" })), c)],
  ['to:"a b",c,"d"', or({ to: '"a b"' }, { to: "c" }, { to: '"d"' })],
  ["bcc:a@x.test, b@x.test", or({ bcc: "a@x.test" }, { bcc: "b@x.test" })],
  ['from:"a,b"', { from: '"a,b"' }],
  ["subject:a,b", { subject: "a,b" }],
])("commas in %s", (text, expected) => expect(filter(text)).toEqual(expected));

test("label: names a folder unless a label has the name", () => {
  for (const name of ["inbox", "spam", "Old post"])
    expect(search(`label:${name}`, ["F4"])).toEqual(search(`in:${name}`, ["F4"]));
  expect(filter("label:To Do")).toEqual({ hasKeyword: "$label4" });
});
