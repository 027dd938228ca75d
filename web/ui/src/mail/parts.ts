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
