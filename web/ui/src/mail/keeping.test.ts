import { expect, test } from "vitest";
import { keeping, move } from "./edits";

test("a snoozed message stays in Sent, from whichever list it is snoozed", () => {
  const email = { id: "e", mailboxIds: { sent: true, inbox: true }, keywords: {} };
  const after = (from: string | null) => keeping(move("snoozed", from), ["sent"])(email)?.mailboxIds;
  expect(after("sent")).toEqual({ sent: true, inbox: true, snoozed: true });
  expect(after("inbox")).toEqual({ sent: true, snoozed: true });
  expect(after(null)).toEqual({ sent: true, snoozed: true });
});
