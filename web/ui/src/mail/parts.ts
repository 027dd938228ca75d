// Which parts of a message are files. JMAP's `attachments` lacks pictures, sounds and videos that stand between texts.
import type { BodyPart, Email } from "../jmap/client";

/** Pictures that the node gives to the browser as `inline`. */
export const IMAGES = ["image/png", "image/jpeg", "image/gif", "image/webp", "image/avif"];
/** Larger pictures are loaded only on request. */
const PREVIEW_BYTES_MAX = 8_000_000;

export const isText = (part: BodyPart): boolean => part.type.startsWith("text/");

export const hasPreview = (part: BodyPart): boolean =>
  IMAGES.includes(part.type) && part.size < PREVIEW_BYTES_MAX;

/** The node puts all parts beyond its limit into this one (`protocols/base/src/mime/tree.rs`). */
export const isRest = (part: BodyPart): boolean => part.name === "remaining-parts.txt";

/** Every part that is not a text of the body, once, in the order of the message. */
export function filesOf(email: Pick<Email, "textBody" | "htmlBody" | "attachments">): BodyPart[] {
  const between = [...email.textBody, ...email.htmlBody].filter((part) => !isText(part));
  const byBlob = new Map([...between, ...email.attachments].map((part) => [part.blobId, part]));
  const files = [...byBlob.values()].filter((part) => part.blobId);
  return files.sort((one, other) => Number(one.partId) - Number(other.partId));
}

/** The charset that a part names. JMAP reports `us-ascii` also for a text that names none. */
export function charsetOf({ charset }: BodyPart): string | undefined {
  return charset && /^(?!us-ascii$)[\w.:+-]{1,40}$/i.test(charset) ? charset : undefined;
}

export const PDF = "application/pdf";

/** The type as which the viewer shows a part. Many programs label every file as octet-stream, so the name counts too. */
export function viewedType({ type, name }: BodyPart): string | undefined {
  const known = (word = "") =>
    [...IMAGES, PDF].find((each) =>
      each.endsWith(`/${word.replace(/^x-/, "").replace(/^(jpg|pjpeg)$/, "jpeg")}`),
    );
  return (
    known(type.split("/")[1]) ??
    known(
      name
        ?.trim()
        .toLowerCase()
        .match(/\.(\w+)$/)?.[1],
    )
  );
}

export const isMessage = ({ type, name }: BodyPart): boolean =>
  /^(message|text)\/(rfc822|global)(-headers)?$/.test(type) || /\.eml$/i.test(name ?? "");

/** A part that wraps the message's own text and files. */
export const isContainer = ({ type, name }: BodyPart): boolean =>
  type.endsWith("ms-tnef") ||
  (name ? /^(winmail\.dat|smime\.p7m)$/i.test(name) : type.endsWith("pkcs7-mime"));

/** Whether a message may have more than texts and files, which takes a further request. */
export function hasStructuredParts({ attachments, bodyValues, from }: Email): boolean {
  const isRead = ({ type, name }: BodyPart) =>
    /(\/calendar|\/ics|delivery-status|-signature|pgp-encrypted)$/.test(type) || /\.ics$/i.test(name ?? "");
  return (
    attachments.some((part) => isMessage(part) || isContainer(part) || isRead(part)) ||
    Object.values(bodyValues).some(({ value }) => /^-----BEGIN PGP /m.test(value)) ||
    /^(mailer-daemon|postmaster)(@|$)/i.test(from?.[0]?.email ?? "")
  );
}
