// What composing knows beside the objects of the JMAP client.
import type { EmailAddress, Id } from "../jmap/client";

export type Address = EmailAddress;

export interface Identity {
  id: Id;
  name: string;
  email: string;
  replyTo: Address[] | null;
  bcc: Address[] | null;
  textSignature: string;
  htmlSignature: string;
  mayDelete: boolean;
}

export type ReplyKind = "reply" | "replyAll" | "replyList" | "forward";

/** An uploaded file of a message. */
export interface Attachment {
  blobId: Id;
  name: string;
  type: string;
  /** Of a text that came with a message. */
  charset?: string;
  size: number;
  /** Set for images inside the text, which refers to them as `cid:`. */
  cid: string | null;
}

/** The original below a reply, in both forms. It is kept apart from the text until the sender unfolds it. */
export interface Quote {
  html: string;
  text: string;
}

/** Everything that is sent or saved of a message. HTML is that of the message: images are `cid:` or remote URLs. */
export interface Content {
  identityId: Id;
  /** The address, if it is a mask or not the identity's. */
  from?: { email: string; isMasked: boolean } | null;
  to: Address[];
  cc: Address[];
  bcc: Address[];
  subject: string;
  isRich: boolean;
  /** The text as HTML when `isRich`, else as plain text. */
  body: string;
  quote: Quote | null;
  attachments: Attachment[];
  inReplyTo: string[] | null;
  references: string[] | null;
  /** Header fields of a draft that the composer does not edit: raw values by name. */
  fields?: Record<string, string[]>;
  /** After so many days without an answer, the sent message comes to the inbox. */
  remindDays?: number;
  /** The template that is being edited, and is replaced on saving. */
  template?: Id | null;
  /** The shared account in which it was started, and the draft there that it continues. */
  shared?: { account: Id; draft: Id | null };
  /** The Email that is answered or forwarded: it gets a keyword once this one is sent. */
  original: { id: Id; keyword: "$answered" | "$forwarded" } | null;
}

/** Versions of a draft on the server. */
export interface Versions {
  /** The last one that is known to be saved. */
  emailId: Id | null;
  /** Message-IDs of all versions that may be there: a request without a response may have been carried out. */
  messageIds: string[];
  /** What this composer has saved under each of them. */
  fingerprints?: Record<string, string>;
}
