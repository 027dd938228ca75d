import { expect, test } from "vitest";
import type { Card } from "./card";
import { changes, toForm } from "./form";

const card: Card = {
  id: "c",
  name: {
    components: [
      { kind: "title", value: "Dr." },
      { kind: "given", value: "Ann" },
      { kind: "surname", value: "Lee" },
    ],
    isOrdered: true,
  },
  emails: {
    e1: { address: "ann@x", contexts: { work: true }, pref: 1 } as never,
    e2: { address: "lee@x", label: "Boat" },
  },
  phones: { p1: { number: "1", features: { mobile: true, voice: true } } },
  addresses: {
    a1: {
      components: [
        { kind: "number", value: "1" },
        { kind: "name", value: "Quay" },
        { kind: "locality", value: "Bonn" },
      ],
      isOrdered: true,
    },
  },
  anniversaries: {
    w: { kind: "wedding", date: { year: 2001 } },
    b: { kind: "birth", date: { month: 5, day: 3 } },
  },
  notes: { n1: { note: "first" }, n2: { note: "second" } },
};

test("a form that is saved as it was changes nothing", () => {
  expect(changes(card, toForm(card))).toEqual({});
  const whole = { name: { full: "Ann Marie Lee" } };
  expect(toForm(whole)).toMatchObject({ given: "Ann Marie", surname: "Lee" });
  expect(toForm({ name: { full: "Plato" } })).toMatchObject({ given: "Plato", surname: "" });
  expect(changes(whole, toForm(whole))).toEqual({});
  const synced = { organizations: { o: { name: "", units: [{ name: "Sales" }] } as never } };
  expect(changes(synced, toForm(synced))).toEqual({});
});

test("what the form does not show stays", () => {
  const form = toForm(card);
  form.surname = "Li";
  form.emails[0].value = " ann@y ";
  form.emails[1].place = "home";
  form.emails.push({ id: null, place: "other", value: "new@x" }, { id: null, place: "home", value: " " });
  form.phones = [];
  form.note = "changed";
  form.year = "1990";
  expect(changes(card, form)).toEqual({
    name: {
      components: [
        { kind: "title", value: "Dr." },
        { kind: "given", value: "Ann" },
        { kind: "surname", value: "Li" },
      ],
    },
    emails: {
      e1: { address: "ann@y", contexts: { work: true }, pref: 1 },
      e2: { address: "lee@x", contexts: { private: true } },
      1: { address: "new@x" },
    },
    phones: null,
    anniversaries: {
      w: { kind: "wedding", date: { year: 2001 } },
      birthday: { kind: "birth", date: { year: 1990, month: 5, day: 3 } },
    },
    notes: { n1: { note: "changed" }, n2: { note: "second" } },
  });
});

test("an address that is changed gets the parts of the form", () => {
  const form = toForm(card);
  expect(form.addresses[0]).toMatchObject({ street: "1 Quay", city: "Bonn" });
  form.addresses[0].city = "Cologne";
  expect(changes(card, form)).toEqual({
    addresses: {
      a1: {
        components: [
          { kind: "name", value: "1 Quay" },
          { kind: "locality", value: "Cologne" },
        ],
      },
    },
  });
});

test("a new card has what was typed", () => {
  const form = toForm({});
  form.given = "Bo";
  form.emails.push({ id: null, place: "work", value: "bo@x" });
  expect(changes({}, form)).toEqual({
    name: { components: [{ kind: "given", value: "Bo" }] },
    emails: { 1: { address: "bo@x", contexts: { work: true } } },
  });
});
