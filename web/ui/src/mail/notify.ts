// Desktop notifications of new mail in the inbox, when the user has allowed them.
import { jmap, type EmailSummary, type Id } from "../jmap/client";
import { t } from "../text";
import { preferences } from "../ui/preferences.svelte";
import { mailboxes } from "./mailboxes.svelte";
import { authorOf, nameOf } from "./people";
import { go } from "./route.svelte";

const EMAILS_MAX = 20;

export async function notifyOfNewMail(created: Id[]): Promise<void> {
  const isAllowed =
    preferences.notifications && "Notification" in window && Notification.permission === "granted";
  if (!isAllowed || created.length === 0 || document.hasFocus()) return;
  const properties = ["id", "from", "subject", "keywords", "mailboxIds"];
  const args = { ids: created.slice(-EMAILS_MAX), properties };
  const { list } = await jmap.call<{ list: EmailSummary[] }>("Email/get", args);
  const inbox = mailboxes.byRole("inbox")?.id ?? "";
  const fresh = list.filter((email) => email.mailboxIds[inbox] && !email.keywords.$seen);
  if (fresh.length === 1) show(fresh[0]);
  else if (fresh.length > 1) show(fresh.at(-1)!, t("notify.new", { count: fresh.length }));
}

/** All tabs show it; the tag makes one notification of them. */
function show(email: EmailSummary, title?: string): void {
  const sender = authorOf(email) ? nameOf(authorOf(email)!) : t("mail.unknownSender");
  const options = { body: title ? sender : (email.subject ?? ""), tag: email.id, icon: "/icon-192.png" };
  // Phones show notifications only through the service worker.
  if (navigator.serviceWorker?.controller && !jmap.isShared)
    return void navigator.serviceWorker.ready.then((registration) =>
      registration.showNotification(title ?? sender, { ...options, data: email.id }),
    );
  const notification = new Notification(title ?? sender, options);
  notification.onclick = () => {
    window.focus();
    go({ kind: "folder", folder: "inbox", emailId: email.id });
  };
}
