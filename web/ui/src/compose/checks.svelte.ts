// What is looked at between the button "Send" and sending.
import { parseAddresses, unique } from "./address";
import type { Composer } from "./composer.svelte";
import { toFragment } from "./sanitize";
import { send } from "./sending";
import { SIGNATURE_CLASS, signatureText } from "./signature";
import { htmlToText } from "./text";
import { mentionsAttachment } from "./warnings";

/** Takes over addresses that are still text; false when some of it is none. */
function takeTyped(composer: Composer): boolean {
  const fields = ["to", "cc", "bcc"] as const;
  return fields.every((field) => {
    const { addresses, rest } = parseAddresses(composer.typed[field]);
    composer.content[field] = unique([...composer.content[field], ...addresses]);
    composer.typed[field] = rest.join(", ");
    return rest.length === 0;
  });
}

/** The text without quotes and signature. */
async function ownText(composer: Composer): Promise<string> {
  const { body, isRich } = composer.snapshot();
  if (!isRich) return body.replace(signatureText(await composer.identity()), "");
  const fragment = toFragment(body);
  fragment.querySelectorAll(`blockquote, .${SIGNATURE_CLASS}`).forEach((element) => element.remove());
  return htmlToText(fragment);
}

async function isAttachmentForgotten(composer: Composer): Promise<boolean> {
  const { attachments, subject, original } = composer.content;
  if (attachments.some(({ cid }) => cid === null) || composer.uploads.length > 0) return false;
  // The subject of an answer is that of the original.
  return mentionsAttachment(original ? "" : subject, await ownText(composer));
}

async function isEmpty(composer: Composer): Promise<boolean> {
  const { subject, quote } = composer.content;
  return !subject.trim() && !quote && !(await ownText(composer)).trim();
}

/** Sends, unless something is missing: then the composer says what. */
export async function sendChecked(composer: Composer, sendAt: Date | null): Promise<void> {
  const { content } = composer;
  composer.refusal = null;
  if (!takeTyped(composer)) composer.refusal = "noAddress";
  else if (content.to.length + content.cc.length + content.bcc.length === 0)
    composer.refusal = "noRecipients";
  else if (await isAttachmentForgotten(composer).catch(() => false))
    composer.question = { about: "noAttachment", sendAt };
  else if (await isEmpty(composer).catch(() => false)) composer.question = { about: "empty", sendAt };
  else await send(composer, sendAt);
}
