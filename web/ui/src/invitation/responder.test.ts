import { expect, test } from "vitest";
import type { OwnAddress } from "../mail/ownAddresses.svelte";
import type { Invitation } from "./invitation";
import { responderOf } from "./responder";

const KINDS = {
  ann: "account",
  shop: "alias",
  "ann+x": "subaddress",
  mask: "masked",
  boss: "granted",
} as const;
const own = Object.entries(KINDS).map(([name, kind]): OwnAddress => ({
  email: `${name}@x.test`,
  kind,
  maySend: true,
}));

function responder(deliveredTo: string, invited: string[], organizer = "bob") {
  const person = (name: string) => ({ name: null, email: `${name}@x.test`, status: "NEEDS-ACTION" });
  const invitation = { people: invited.map(person), organizer: person(organizer) } as Invitation;
  const email = { from: [person(organizer)], to: invited.map(person), deliveredTo: `${deliveredTo}@x.test` };
  return responderOf(email, invitation, { own, identities: [{ email: "ann@x.test", replyTo: null }] });
}

test.each([
  ["shop", ["SHOP"], "shop"],
  ["ann+x", ["carl", "ann+x"], "ann+x"],
  ["shop", ["ann", "shop"], "shop"],
  ["ann", ["shop"], "shop"],
  ["ann", ["boss", "ann"], "ann"],
  ["shop", ["list"], "shop"],
  ["mask", ["mask"], "mask"],
  ["mask", ["ann"], "mask"],
])("delivered to %s, with the attendees %j, it is answered by %s", (deliveredTo, invited, from) => {
  expect(responder(deliveredTo, invited)).toMatchObject({ email: `${from}@x.test` });
});

test("an alias as organiser is the user, and a granted address is not", () => {
  expect(["shop", "boss"].map((name) => responder("ann", ["ann"], name).isOrganizer)).toEqual([true, false]);
});
