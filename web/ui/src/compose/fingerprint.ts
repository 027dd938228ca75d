// A checksum of what a person has put into a draft, the same for the arguments of its creation and for the Email that the server
// returns. It distinguishes a composer's own version from one that another program has changed.
import type { Email } from "../jmap/client";

export const FINGERPRINTED = [
  ...["from", "to", "cc", "bcc", "subject"],
  ...["textBody", "htmlBody", "attachments", "bodyValues"],
] as const;

export type Fingerprinted = Partial<Email>;

export function fingerprint(email: Fingerprinted): string {
  const people = [email.from, email.to, email.cc, email.bcc].map((list) =>
    // The server reports local parts without their quotes.
    (list ?? []).map((each) => each.email.replace(/["\\]/g, "")),
  );
  const parts = new Set([...(email.textBody ?? []), ...(email.htmlBody ?? [])].map(({ partId }) => partId));
  const texts = [...parts].map((id) => email.bodyValues?.[id ?? ""]?.value.trimEnd());
  const files = (email.attachments ?? []).map(({ name }) => name ?? "").sort();
  const subject = (email.subject ?? "").replace(/\s+/gu, " ").trim();
  // FNV-1a with two primes: `crypto.subtle` would be asynchronous, and nobody gains by a collision.
  const text = JSON.stringify([people, subject, texts, files]).normalize();
  let [one, other] = [0x811c9dc5, 0x811c9dc5];
  for (let at = 0; at < text.length; at += 1) {
    one = Math.imul(one ^ text.charCodeAt(at), 0x01000193);
    other = Math.imul(other ^ text.charCodeAt(at), 0x9e3779b1);
  }
  return `${text.length}:${one}:${other}`;
}
