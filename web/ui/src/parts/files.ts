// Names and URLs of parts that are offered as files.
import { jmap, type BodyPart } from "../jmap/client";
import { charsetOf, viewedType } from "../mail/parts";
import { t } from "../text";

const ENDINGS: Record<string, string> = {
  "application/pdf": ".pdf",
  "application/pgp-signature": ".asc",
  "message/global": ".eml",
  "message/rfc822": ".eml",
  "text/calendar": ".ics",
  "text/rfc822-headers": ".txt",
};

export const fileName = (part: BodyPart): string =>
  part.name?.trim() || t("attachments.unnamed") + (ENDINGS[part.type] ?? "");

export function fileUrl(part: BodyPart, inline = false): string {
  const type = charsetOf(part) ? `${part.type};charset=${charsetOf(part)}` : part.type;
  return jmap.blobUrl(part.blobId ?? "", fileName(part), viewedType(part) ?? type, inline);
}
