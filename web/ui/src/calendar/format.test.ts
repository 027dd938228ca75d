import { expect, test, vi } from "vitest";
import { jmap } from "../jmap/client";
import { titleOf } from "./format";

vi.mock("./text", () => ({ t: (key: string) => key }));

test.each([
  ["shared", "private", "calendar.busy"],
  ["shared", "secret", "calendar.busy"],
  ["shared", "public", "Busy"],
  ["own", "private", "Busy"],
] as const)(
  "only the title that a guest gets for a private event is translated: %s, %s",
  (accountId, privacy, shown) => {
    jmap.account = "own";
    expect(titleOf({ title: "Busy", accountId, privacy })).toBe(shown);
  },
);
