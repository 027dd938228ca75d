// The folders that a rule's forms offer.
import type { Id } from "../jmap/client";
import { mailboxes, mailboxName } from "../mail/mailboxes.svelte";

export const folderOptions = (): [Id, string][] =>
  mailboxes.rows.map(({ mailbox, depth }) => [mailbox.id, "\u2003".repeat(depth) + mailboxName(mailbox)]);
