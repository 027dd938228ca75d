import { expect, test } from "vitest";
import { CALENDARS, jmap, type Session } from "../jmap/client";
import { sharedAccounts } from "./accounts.svelte";

test("an account that shares only calendars is no mail account", () => {
  const MAIL = "urn:ietf:params:jmap:mail";
  const account = (name: string, capability: string) => ({ name, accountCapabilities: { [capability]: {} } });
  const accounts = { A: account("ann", MAIL), B: account("bob", CALENDARS), C: account("carl", MAIL) };
  jmap.session = { primaryAccounts: { [MAIL]: "A" }, accounts } as unknown as Session;
  expect(sharedAccounts()).toEqual([{ id: "C", name: "carl" }]);
  expect(["B", "constructor"].map((id) => jmap.hasMail(id))).toEqual([false, false]);
});
