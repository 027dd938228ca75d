// Answers an invitation: through the user's calendar, from which the node mails the answer, or else by mail.
import { call } from "../calendar/server";
import { account, identities } from "../compose/account";
import { candidatesOf, isForeign, type Me } from "../compose/addressing";
import { getOriginals, senderNamed } from "../compose/sender";
import { jmap, JmapError, type EmailSummary, type Id } from "../jmap/client";
import { resolveOwn } from "../mail/ownAddresses.svelte";
import { sharedAddress } from "../sharing/accounts.svelte";
import { withSharedSender } from "../sharing/composing";
import { showToast } from "../ui/toasts.svelte";
import type { Answer, Invitation } from "./invitation";
import { markAnswer } from "./keywords";
import { mailAnswer, type Response } from "./mailing";
import { responderOf, type Responder } from "./responder";
import { usesCalendar } from "./schedule";
import { t } from "./text";

/** Throws if the node cannot tell: a guess could answer a mask's invitation from the real address. */
async function decide(emailId: Id, invitation: Invitation, identities: Me["identities"]): Promise<Responder> {
  const [email] = await getOriginals({ ids: [emailId], properties: [] });
  if (!email) throw new JmapError("notFound");
  const named = [invitation.organizer ?? [], invitation.people].flat().map((person) => person.email);
  const own = await resolveOwn([...new Set([...candidatesOf(email), ...named])]);
  return responderOf(email, invitation, { own, identities });
}

/** Who would answer. It changes nothing. */
export async function findResponder(emailId: Id, invitation: Invitation): Promise<Responder> {
  const own = await identities();
  const isGranted = jmap.isShared && (await senderNamed(sharedAddress(), own)) !== null;
  return decide(emailId, invitation, isGranted ? [{ email: sharedAddress(), replyTo: null }, ...own] : own);
}

/** Throws when the answer was refused or no node can be reached. With `replace` it may update the stored event. */
export async function respond(
  email: EmailSummary,
  invitation: Invitation,
  answer: Answer,
  replace = false,
): Promise<void> {
  const senders = await withSharedSender(await account());
  const from = await decide(email.id, invitation, senders.identities);
  if (isForeign(from)) throw new JmapError("foreignMask");
  const response = { email, invitation, answer, from };
  // An invitation to a granted address is in the calendar of its owner.
  if (usesCalendar() && from.kind !== "granted") await answerInCalendar(response, replace);
  else await mailAnswer(response, senders);
}

async function answerInCalendar({ email, answer, from }: Response, replace: boolean): Promise<void> {
  const args = {
    emailId: email.id,
    participationStatus: answer.toLowerCase(),
    email: from.email,
    ...(replace && { replace }),
  };
  // A repetition sends no second answer.
  const sent = await call<{ email: string }>(jmap.ownAccount, "CalendarEvent/answer", args, true);
  showToast(t("invitation.sentFrom", { address: sent.email }));
  await markAnswer(email, answer);
}
