import { expect, test } from "vitest";
import { mark, move, patchOf } from "./edits";

const email = { id: "M1", mailboxIds: { inbox: true, list: true }, keywords: { $seen: true } };

test("moving leaves the other folders of an Email alone", () => {
  const after = move("archive", "inbox")(email);
  expect(after).toEqual({ mailboxIds: { list: true, archive: true } });
  expect(patchOf(email, after)).toEqual({ "mailboxIds/archive": true, "mailboxIds/inbox": null });
});

test("moving what a search found takes it out of all folders", () => {
  expect(move("trash", null)(email)).toEqual({ mailboxIds: { trash: true } });
  expect(move("trash", null)({ ...email, mailboxIds: { trash: true } })).toBeNull();
});

test("marks that are there already change nothing", () => {
  expect(mark({ $seen: true })(email)).toBeNull();
  expect(patchOf(email, mark({ $seen: false })(email))).toEqual({ "keywords/$seen": null });
});

test("the copy in Sent of a message to oneself stays there", () => {
  const archive = move("archive", null, {}, ["sent"]);
  expect(archive({ ...email, mailboxIds: { inbox: true, sent: true } })).toEqual({
    mailboxIds: { sent: true, archive: true },
  });
  expect(archive({ ...email, mailboxIds: { sent: true } })).toBeNull();
});

test("an Email that is in the target already leaves its other folders", () => {
  expect(move("list", null)(email)).toEqual({ mailboxIds: { list: true } });
});
