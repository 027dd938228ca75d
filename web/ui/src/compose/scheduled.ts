// Messages that wait on the server until their time, as the composer lists them and takes them back.
import { jmap, type EmailSummary } from "../jmap/client";
import { isInTrash, readScheduled, type Scheduled } from "../mail/scheduled.svelte";
import { t } from "../text";
import { showToast } from "../ui/toasts.svelte";
import { account } from "./account";
import { open } from "./composers.svelte";
import { cancel, type Submission } from "./submission";

/** Those that are not deleted, the next one first. */
export async function scheduled(): Promise<(Scheduled & { subject: string })[]> {
  const all = await readScheduled();
  const { list } = await jmap.call<{ list: EmailSummary[] }>("Email/get", {
    ids: all.map(({ emailId }) => emailId),
    properties: ["subject", "mailboxIds"],
  });
  return all.flatMap((each) => {
    const email = list.find(({ id }) => id === each.emailId);
    return email && !isInTrash(email) ? [{ ...each, subject: email.subject ?? "" }] : [];
  });
}

/** Makes it a draft again and opens that, unless it has left. */
export async function takeBack({ id, emailId }: Scheduled): Promise<void> {
  const isBack = await account()
    .then(({ drafts, sent }) => cancel(jmap, id, { emailId, drafts, sent } as Submission))
    .catch(() => false);
  if (isBack) await open({ kind: "draft", email: emailId });
  else showToast(t("compose.alreadySent"), { kind: "error" });
}
