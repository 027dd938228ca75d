import { expect, test } from "vitest";
import { editOf } from "./existing";
import { matchesRule } from "./matching";
import { ruleLike, type Action, type Rule, type Test } from "./rules";

const rule: Rule = { name: "", match: "all", conditions: [], actions: [], stop: false };

test.each<[Test, string, string, boolean]>([
  ["contains", "VOICE", "Invoice 7", true],
  ["contains", "über", "Über", true],
  ["contains", "uber", "Über", false],
  ["is", "счёт", "СЧЁТ", true],
  ["matches", "gr??e aus zü*", "Grüße aus ZÜRICH", true],
  ["is", "invoice", "Invoice 7", false],
  ["matches", "*v?ice*", "Invoice", true],
  ["matches", "??ber", "über", true],
  ["matches", "a\\*", "a*", true],
  ["matches", "a\\*", "ab", false],
  ["matches", `${"*a".repeat(30)}b`, "a".repeat(200), false],
])("%s %s in %s", (test, value, subject, expected) => {
  const email = { size: 1, "header:Subject:asText:all": [subject] };
  expect(matchesRule({ ...rule, conditions: [{ field: "subject", test, value }] }, email)).toBe(expected);
});

test("the body is needed only if the other conditions do not decide", () => {
  const conditions: Rule["conditions"] = [
    { field: "body", test: "contains", value: "x" },
    { field: "size", test: "over", value: "1" },
  ];
  const results = (match: Rule["match"]) =>
    [1024, 1025].map((size) => matchesRule({ ...rule, match, conditions }, { size }));
  expect(results("all")).toEqual([false, undefined]);
  expect(results("any")).toEqual([undefined, true]);
});

test("existing mail always stays in some folder", () => {
  const email = { id: "M", mailboxIds: { inbox: true }, keywords: {} };
  const folders = (action: Action["action"], folder?: string, trash?: string) =>
    Object.keys(
      editOf({ ...rule, actions: [{ action, folder, value: "" }] }, "inbox", trash)(email)!.mailboxIds!,
    );
  expect(folders("delete", undefined, "trash")).toEqual(["trash"]);
  expect(folders("copy", "F")).toEqual(["inbox", "F"]);
  expect([folders("delete"), folders("forward"), folders("move", "inbox")].flat()).toEqual([
    "inbox",
    "inbox",
    "inbox",
  ]);
});

test("a rule for similar mail prefers the list to the sender", () => {
  const email = { from: [{ name: null, email: "a@b.test" }], subject: "Hi" };
  const rules = [
    ruleLike(email, '"A <b>" <dev.b.test>'),
    ruleLike(email),
    ruleLike({ ...email, from: null }),
  ];
  expect(rules.map(({ conditions }) => conditions[0].value)).toEqual(["dev.b.test", "a@b.test", "Hi"]);
});
