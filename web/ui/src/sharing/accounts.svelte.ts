// The accounts whose mail is shared with the user, and the way between them.
import { jmap, requestedAccount, type Id } from "../jmap/client";
import { go } from "../mail/route.svelte";
import { t } from "../text";
import { showToast } from "../ui/toasts.svelte";

const session = $state({ changes: 0 });

/** By address. */
export function sharedAccounts(): { id: Id; name: string }[] {
  void session.changes;
  return Object.entries(jmap.session.accounts)
    .filter(([id]) => id !== jmap.ownAccount && jmap.hasMail(id))
    .map(([id, { name }]) => ({ id, name }))
    .sort((one, other) => one.name.localeCompare(other.name));
}

export const sharedAddress = (): string => jmap.session.accounts[jmap.account]?.name ?? "";

export const accountUrl = (id: Id): string =>
  `/${id === jmap.ownAccount ? "" : `?account=${encodeURIComponent(id)}`}#/mail/inbox`;

/** Goes to the own inbox if the URL names an account whose mail is not shared. */
export function leaveUnsharedAccount(): void {
  if ((requestedAccount() ?? jmap.account) === jmap.account) return;
  history.replaceState(null, "", "/");
  go({ kind: "folder", folder: "inbox" }, true);
  showToast(t("sharing.ended"));
}

jmap.onChange((changed) => {
  // Any response has the state of the session. With shared accounts, the sidebar makes a request anyway.
  if ("Elsewhere" in changed && sharedAccounts().length === 0)
    jmap.call("Core/echo", {}).catch(() => undefined);
  if (!("Session" in changed)) return;
  session.changes += 1;
  // A new document forgets the mail of an account that is no longer shared.
  if (!jmap.hasMail(jmap.account)) location.reload();
});
