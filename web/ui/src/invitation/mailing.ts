// Mails the answer to an invitation (RFC 6047) where the node cannot send it from a calendar. It has the time for "Undo"
// that other messages have.
import type { Account } from "../compose/account";
import { localDate } from "../compose/date";
import { identityOf, senderFor } from "../compose/sender";
import { cancel, submit, undoSecondsOf, type Submission } from "../compose/submission";
import { jmap, JmapError, type EmailSummary, type SetResponse } from "../jmap/client";
import { mailboxes } from "../mail/mailboxes.svelte";
import type { OwnAddress } from "../mail/ownAddresses.svelte";
import { isSharedSender } from "../sharing/composing";
import { preferences } from "../ui/preferences.svelte";
import { showToast } from "../ui/toasts.svelte";
import { answerTo, type Answer, type Invitation } from "./invitation";
import { answerOf, KEYWORDS, markAnswer } from "./keywords";
import { t } from "./text";

export interface Response {
  email: EmailSummary;
  invitation: Invitation;
  answer: Answer;
  from: OwnAddress;
}

export async function mailAnswer(response: Response, account: Account): Promise<void> {
  const { email, answer } = response;
  const undoSeconds = undoSecondsOf(preferences.undoSeconds);
  const submission = { ...(await write(response, account)), undoSeconds };
  const id = await submit(jmap.own, submission);
  const before = answerOf(email);
  // In a shared folder the keyword means the owner's answer. Without it, the answer is sent all the same.
  const mayMark =
    !jmap.isShared ||
    (isSharedSender({ email: submission.from }) &&
      Object.keys(email.mailboxIds).every((id) => mailboxes.get(id)?.myRights.maySetKeywords));
  if (mayMark) await markAnswer(email, answer);
  const undo = async () => {
    if (!(await cancel(jmap.own, id, submission).catch(() => false)))
      return void showToast(t("compose.alreadySent"), { kind: "error" });
    await jmap.own.call("Email/set", { destroy: [submission.emailId] }, undefined, { repeatable: true });
    if (mayMark)
      await markAnswer({ ...email, keywords: { ...email.keywords, [KEYWORDS[answer]]: true } }, before);
  };
  const action = { label: t("ui.undo"), run: () => void undo() };
  const text = t("invitation.sentFrom", { address: submission.from });
  showToast(text, undoSeconds > 0 ? { action, seconds: undoSeconds } : {});
}

/** Saves the answer as a draft. */
async function write({ invitation, answer, from }: Response, account: Account): Promise<Submission> {
  const { identities, drafts, sent } = account;
  const identity = identityOf(senderFor(from, identities), identities);
  const me = { name: from.kind === "masked" ? null : identity.name || null, email: identity.email };
  const { name, email } = invitation.organizer!;
  const subject = t(`invitation.answer.${answer}`, { summary: invitation.summary || t("mail.noSubject") });
  const create = {
    reply: {
      mailboxIds: { [drafts]: true },
      keywords: { $draft: true, $seen: true },
      from: [me],
      to: [{ name, email }],
      subject: subject.replace(/\s+/g, " "),
      sentAt: localDate(new Date()),
      bodyStructure: {
        type: "multipart/alternative",
        subParts: [
          { partId: "text", type: "text/plain" },
          { partId: "calendar", type: "text/calendar" },
        ],
      },
      bodyValues: {
        text: { value: subject },
        calendar: { value: answerTo(invitation, me, answer) },
      },
    },
  };
  const { created, notCreated } = await jmap.own.call<SetResponse>("Email/set", { create });
  const error = notCreated?.reply;
  if (!created?.reply) throw new JmapError(error?.type ?? "serverFail", error?.description ?? "");
  const of = { emailId: created.reply.id, identityId: identity.id, from: identity.email };
  return { ...of, recipients: [{ name, email }], sendAt: null, drafts, sent };
}
