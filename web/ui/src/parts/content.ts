// What is inside a message's parts: the node unpacks winmail.dat and S/MIME, and reads reports and calendars.
import type { Invitation } from "../invitation/invitation";
import { jmap, JmapError, type Email, type Id } from "../jmap/client";
import { BODY, type FullEmail } from "../mail/conversation.svelte";
import { isContainer } from "../mail/parts";
import { withoutArmor } from "./armor";
import type { DeliveryReport } from "./bounce";

export interface Protection {
  kind: "signed" | "encrypted";
  format: "S/MIME" | "OpenPGP";
  isWhole: boolean;
  /** The signature, or the version part of PGP/MIME. */
  controlPartId: string | null;
}

type Body = Pick<Email, "textBody" | "htmlBody" | "attachments" | "bodyValues">;

export interface Content extends Body {
  /** Under which the node serves the HTML and the archive. */
  id: Id;
  protection: Protection[];
  invitation: Invitation | null;
  deliveryReport: DeliveryReport | null;
}

const OF_BODY = ["textBody", "htmlBody", "attachments", "bodyValues"];

async function parse<T>(blobId: Id, asked: object): Promise<T> {
  const { parsed } = await jmap.call<{ parsed: Record<Id, T> | null }>("Email/parse", {
    ...asked,
    blobIds: [blobId],
  });
  if (!parsed?.[blobId]) throw new JmapError("notFound");
  return parsed[blobId];
}

const unpackedBlob = (email: Email) => (email.attachments.some(isContainer) ? `${email.blobId}-u` : null);

export async function readContent(email: FullEmail): Promise<Content> {
  // An offline copy has the unpacked HTML under the message's own id.
  if (email.offline?.content) return { ...email.offline.content, id: email.id };
  const unpacked = unpackedBlob(email);
  const properties = [...OF_BODY, "protection", "invitation", "deliveryReport"];
  const content = await parse<Omit<Content, "id">>(unpacked ?? email.blobId, { ...BODY, properties });
  const { bodyValues, protection } = withoutArmor(content);
  return {
    ...content,
    id: unpacked ?? email.id,
    bodyValues,
    protection: [...content.protection, ...protection],
  };
}

/** An attached message, with its blob id as `id`. */
export async function readAttached(blobId: Id): Promise<FullEmail> {
  const email = await parse<FullEmail>(blobId, BODY);
  // This field is the node's only at the top of a delivered message.
  return { ...email, id: blobId, keywords: {}, mailboxIds: {}, "header:Authentication-Results:asRaw": null };
}

/** The original of a reply or forward as the reader shows it. */
export async function withContent<T extends Email>(email: T, maxBodyValueBytes: number): Promise<T> {
  const fetch = { fetchTextBodyValues: true, fetchHTMLBodyValues: true, maxBodyValueBytes };
  const unpacked = unpackedBlob(email);
  const body = unpacked ? await parse<Body>(unpacked, { ...fetch, properties: OF_BODY }) : {};
  const opened = { ...email, ...body };
  return { ...opened, bodyValues: withoutArmor(opened).bodyValues };
}
