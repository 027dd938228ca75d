import { expect, test } from "vitest";
import type { Mailbox } from "../jmap/client";
import { mailboxes } from "../mail/mailboxes.svelte";
import { folderOf } from "./labelFolders";

test("a label does not put mail into Snoozed", async () => {
  mailboxes.all = [
    { id: "inbox", name: "INBOX", role: "inbox", parentId: null },
    { id: "waiting", name: "Snoozed", role: "snoozed", parentId: null },
    { id: "ordinary", name: "Snoozed_", role: null, parentId: null },
  ] as Mailbox[];
  expect(await folderOf({ named: "Snoozed" }, "inbox")).toBe("ordinary");
});
