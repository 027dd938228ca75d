// Which actions the page offers in a shared account. The server enforces the rights.
import { jmap, type MailboxRights } from "../jmap/client";
import { mailboxes } from "../mail/mailboxes.svelte";
import { view } from "../mail/view.svelte";

/** Whether the shown folder grants a right; in a search, whether any folder does. */
export function may(right: keyof MailboxRights): boolean {
  if (!jmap.isShared) return true;
  return (view.mailbox ? [view.mailbox] : mailboxes.all).some(({ myRights }) => myRights[right]);
}

/** Whether mail can be moved to the folder with a role. */
export const mayMoveTo = (role: string): boolean =>
  !jmap.isShared || (may("mayRemoveItems") && mailboxes.byRole(role)?.myRights.mayAddItems === true);
