import { expect, test } from "vitest";
import type { Card } from "./card";
import { recipientGroups, withMembers } from "./groups";

const card = (uid: string, more: Partial<Card> = {}): Card => ({
  id: uid,
  uid,
  name: { full: uid },
  ...more,
});
const choir = card("choir", { kind: "group", members: { "urn:uuid:ann": true, bass: true, gone: true } });

test("nested groups, circles, plain addresses and categories become recipients", () => {
  const emails = { 1: { address: "old@a.test" }, 2: { address: "ann@a.test", pref: 1 } };
  const groups = recipientGroups([
    choir,
    card("bass", { kind: "group", members: { choir: true, bob: true, "mailto:cy@a.test": true } }),
    card("empty", { kind: "group" }),
    card("ann", { emails, keywords: { Family: true, myContacts: true } }),
    card("bob"),
  ]);
  expect(groups.map(({ name }) => name)).toEqual(["choir", "bass", "Family"]);
  expect(groups[0].members.addresses.map(({ email }) => email)).toEqual(["cy@a.test", "ann@a.test"]);
  expect(groups[0].members.missing).toEqual(["bob"]);
});

test("editing keeps the members that the user did not touch", () => {
  const choices = new Map(Object.entries({ ann: false, bob: true }));
  expect(withMembers(choir, choices)).toEqual({ bass: true, gone: true, bob: true });
});
