// Asks a mailing list to stop.
import { account } from "../compose/account";
import { addressing, isForeign } from "../compose/addressing";
import { localDate } from "../compose/date";
import { getOriginals, identityOf, meIn, senderFor } from "../compose/sender";
import { submit } from "../compose/submission";
import { jmap, JmapError, type Email, type SetResponse } from "../jmap/client";
import { withSharedSender } from "../sharing/composing";
import type { Method } from "./methods";

/** Throws if the request was not accepted. */
export async function unsubscribe(email: Email, method: Method): Promise<void> {
  if (method.kind === "mail") return sendMail(email, method);
  if (method.kind === "link") return void window.open(method.url, "_blank", "noopener,noreferrer");
  const path = [jmap.account, email.id].map(encodeURIComponent).join("/");
  const response = await fetch(`/message/${path}/unsubscribe`, { method: "POST" });
  if (!response.ok) throw new JmapError("serverFail");
}

async function sendMail(email: Email, { target, subject, body }: Method & { kind: "mail" }): Promise<void> {
  const { identities, drafts, sent } = await withSharedSender(await account());
  // The list knows the address that it wrote to, which may be a mask.
  const [original] = await getOriginals<Email>({ ids: [email.id], properties: [] });
  if (!original) throw new JmapError("notFound");
  const { from } = addressing(original, "reply", await meIn([original], identities));
  if (isForeign(from)) throw new JmapError("forbiddenFrom");
  const identity = identityOf(senderFor(from, identities), identities);
  const recipients = [{ name: null, email: target }];
  const draft = {
    mailboxIds: { [drafts]: true },
    keywords: { $draft: true, $seen: true },
    from: [{ name: null, email: identity.email }],
    to: recipients,
    subject,
    sentAt: localDate(new Date()),
    textBody: [{ partId: "text", type: "text/plain" }],
    bodyValues: { text: { value: body } },
  };
  const { created, notCreated } = await jmap.own.call<SetResponse>("Email/set", { create: { draft } });
  if (!created?.draft) throw new JmapError(notCreated?.draft.type ?? "serverFail");
  const sender = { identityId: identity.id, from: identity.email };
  await submit(jmap.own, { emailId: created.draft.id, ...sender, recipients, sendAt: null, drafts, sent });
}
