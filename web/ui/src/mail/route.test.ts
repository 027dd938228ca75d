import { expect, test } from "vitest";
import { formatRoute, parseRoute, type Route } from "./route.svelte";

test("addresses and routes are the same", () => {
  const routes: Route[] = [
    { kind: "folder", folder: "inbox", emailId: undefined },
    { kind: "folder", folder: "F7", emailId: "M1" },
    { kind: "search", text: "from:ann a/b #?%", emailId: "M1" },
    { kind: "settings", section: "folders" },
    { kind: "contacts", cardId: undefined, isEdited: false },
    { kind: "calendar", view: "week", date: "2027-01-04" },
    { kind: "calendar", text: "a/b" },
    { kind: "contacts", cardId: "c7", isEdited: true },
  ];
  for (const route of routes) expect(parseRoute(formatRoute(route))).toEqual(route);
});

test("unknown addresses show the inbox", () => {
  for (const hash of ["", "#", "#/other/x", "#/mail", "#/search/"]) {
    expect(parseRoute(hash)).toEqual({ kind: "folder", folder: "inbox", emailId: undefined });
  }
  expect(parseRoute("#/search/100%")).toMatchObject({ text: "100%" });
});
