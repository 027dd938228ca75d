// What a composer takes from the raw header of an Email: quotes of addresses, and the fields of a draft that it does not edit.
import type { Email } from "../jmap/client";
import { joinNames } from "../mail/people";
import { withQuotes } from "./address";
import type { Address, Identity } from "./types";

export type EmailWithHeader = Email & { headers: { name: string; value: string }[] };

/** The Email with addresses that can be written to. A local part gets quotes only if it had them: `Ann ann@x` is no address. */
export function withWritableAddresses(email: EmailWithHeader): EmailWithHeader {
  const raw = email.headers.map(({ value }) => value.replace(/\r?\n/g, "")).join("\n");
  const restore = (address: Address): Address => {
    const quoted = withQuotes(address.email);
    return quoted !== address.email && raw.includes(quoted) ? { ...address, email: quoted } : address;
  };
  const [to, cc, bcc] = [email.to, email.cc, email.bcc].map((list) => list?.map(restore) ?? null);
  const [from, sender, replyTo] = [email.from, email.sender, email.replyTo].map((list) =>
    list ? joinNames(list).map(restore) : null,
  );
  return { ...email, from, sender, replyTo, to, cc, bcc };
}

const NOT_KEPT = [
  // Written anew with each version.
  /^(?:from|sender|to|cc|bcc|subject|date|message-id|in-reply-to|references|mime-version|content-.*)$/,
  // Trace fields and signatures, which are true only of the old bytes.
  /^(?:received(?:-spf)?|return-path|delivered-to|authentication-results|dkim-signature|(?:arc|resent|x-spam)-.*)$/,
  // Notes that mail programs remove before sending: they name the user's folders and accounts.
  /^(?:fcc|status|user-agent|x-(?:mailer|status|keywords|uid|unsent|draft-info|identity-key|account-key))$/,
  /^x-(?:mozilla|apple|uniform-type|universally-unique|evolution|kmail|mutt|k9mail|claws|sylpheed)-/,
];
/** Within what the server takes for a new Email (`protocols/jmap/src/limits/jmap.rs`). */
const FIELDS_MAX = 100;
const FIELD_BYTES_MAX = 16_000;
const LINE_BYTES_MAX = 997;

const bytes = (text: string): number => new TextEncoder().encode(text).length;

/** The server refuses a draft with a field that breaks RFC 5322 section 2.2. */
function isWritable(name: string, lines: string[]): boolean {
  const isLine = (line: string) => bytes(line) <= LINE_BYTES_MAX && !/(?!\t)\p{Cc}/u.test(line);
  return /^[!-9;-~]{1,76}$/.test(name) && lines.every(isLine);
}

/** Raw values by field name. A Reply-To that is the identity's own is left out, so that it changes with the identity. */
export function keptFields(draft: EmailWithHeader, identity: Identity | undefined): Record<string, string[]> {
  const emails = (list: Address[] | null | undefined) => (list ?? []).map(({ email }) => email).join();
  const hasOwnReplyTo = emails(draft.replyTo) === emails(identity?.replyTo);
  const fields = new Map<string, [string, string[]]>();
  for (const { name, value } of draft.headers) {
    const key = name.toLowerCase();
    if (NOT_KEPT.some((names) => names.test(key)) || (key === "reply-to" && hasOwnReplyTo)) continue;
    const lines = value.split(/\r?\n/).filter((line) => line.trim() !== "");
    const [spelling, before] = fields.get(key) ?? [name, []];
    const values = [...before, lines.join("\r\n")];
    const fits = bytes(values.map((each) => `${name}: ${each}\r\n`).join("")) <= FIELD_BYTES_MAX;
    if (fits && isWritable(name, lines)) fields.set(key, [spelling, values]);
  }
  return Object.fromEntries([...fields.values()].slice(0, FIELDS_MAX));
}
