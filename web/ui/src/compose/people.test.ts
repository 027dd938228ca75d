import { expect, test } from "vitest";
import type { Card } from "../contacts/card";
import { count, fromCards, suggest } from "./people";

const to = (...emails: string[]) => ({ to: emails.map((email) => ({ name: null, email })) });

test("those who are written to often come first, senders last", () => {
  const { list, written } = count(
    [to("a@x"), to("b@x"), to("B@x")],
    [
      {
        from: [
          { name: "Bea", email: "b@x" },
          { name: null, email: "c@x" },
        ],
      },
    ],
    [],
  );
  expect(list.map(({ name, email }) => [name, email])).toEqual([
    ["Bea", "b@x"],
    [null, "a@x"],
    [null, "c@x"],
  ]);
  expect([...written]).toEqual(["a@x", "b@x"]);
});

test("each word begins a word of the name or the address", () => {
  const people = [
    { name: "Jörg Müller", email: "joerg@firm.example", weight: 1 },
    { name: null, email: "info@mueller.example", weight: 1 },
  ];
  const found = (text: string) => suggest(people, text, []).map(({ email }) => email);
  expect(found("mul jo")).toEqual(["joerg@firm.example"]);
  expect(found("mue")).toEqual(["info@mueller.example"]);
  expect(found("joerg@firm.ex")).toEqual(["joerg@firm.example"]);
  expect(found("örg")).toEqual([]);
  expect(found(" ")).toEqual([]);
  expect(suggest(people, "j", [{ name: null, email: "JOERG@firm.example" }])).toEqual([]);
});

test("cards give a name for each address", () => {
  const cards: Pick<Card, "name" | "emails">[] = [
    { name: { full: "Ann Lee" }, emails: { a: { address: "ann@x" }, b: { address: "lee@x" } } },
    {
      name: {
        components: [
          { kind: "surname", value: "Li" },
          { kind: "given", value: "Bo" },
        ],
      },
      emails: { a: { address: "bo@x" } },
    },
    { emails: { a: { address: "no@x" } } },
    {},
  ];
  expect(fromCards(cards).map(({ name }) => name)).toEqual(["Ann Lee", "Ann Lee", "Bo Li", null]);
});

test("a recipient with a quoted local part is suggested as it is written", () => {
  const { list } = count([{ to: [{ name: null, email: "hans m@x.net" }] }], [], []);
  expect(list[0].email).toBe('"hans m"@x.net');
});
