// What a reply or forward takes from its original: usable addresses, subject and threading fields (RFC 5322 section 3.6.4).

import type { Email } from "../jmap/client";
import type { Address, ReplyKind } from "./types";
import { FORWARD_PREFIXES, REPLY_PREFIXES } from "../mail/subject";

/** Ids that a References field keeps: the first, and the last ones. */
const REFERENCES_MAX = 50;

/** Characters of the original's subject and of its names that are taken over. */
const TEXT_CHARACTERS_MAX = 900;
/** Printable ASCII without brackets, no longer than a line. */
const MESSAGE_ID = /^[!-;=?-~]{1,890}$/;
/** A dot-atom or quoted string, and a domain or literal (RFC 5321 section 4.1.2). */
const MAILBOX =
  /^(?=.{3,254}$)(?:[^\s\p{C}@<>()[\],;:"\\\ufffd]{1,64}|"(?:[^\p{C}"\\]|\\[ -~]){1,62}")@(?:[\p{L}\p{N}_-]+(?:\.[\p{L}\p{M}\p{N}_-]+)*|\[[\w:.]+\])$/u;

const shortened = (text: string): string => [...text].slice(0, TEXT_CHARACTERS_MAX).join("");

/** Those to whom mail can be sent: fields are empty, cut off, or have a name alone. */
export function reachable(addresses: Address[] | null | undefined): Address[] {
  const usable = (addresses ?? []).filter(({ email }) => MAILBOX.test(email));
  return usable.map(({ name, email }) => ({ name: name && shortened(name), email }));
}

/** The ids that can be written into a field. One that lacks its closing bracket may have swallowed the next, which is kept. */
export function usableIds(ids: string[] | null | undefined): string[] | null {
  const usable = (ids ?? [])
    .map((id) => id.slice(id.lastIndexOf("<") + 1))
    .filter((id) => MESSAGE_ID.test(id));
  return usable.length > 0 ? usable : null;
}

const without = (prefixes: RegExp, subject: string) => shortened(subject.replace(prefixes, "").trim());

export function replySubject(subject: string | null): string {
  return `Re: ${without(REPLY_PREFIXES, subject ?? "")}`.trim();
}

export function forwardSubject(subject: string | null): string {
  return `Fwd: ${without(FORWARD_PREFIXES, subject ?? "")}`.trim();
}

export interface Threading {
  inReplyTo: string[] | null;
  references: string[] | null;
}

/** A forward keeps References, so that it stays in the conversation of its sender, but answers nothing. */
export function threading(email: Email, kind: ReplyKind): Threading {
  const id = usableIds(email.messageId)?.slice(0, 1) ?? [];
  const parents = usableIds(email.inReplyTo);
  const before = usableIds(email.references) ?? (parents?.length === 1 ? parents : []);
  const all = [...new Set([...before, ...id])];
  const references = all.length > REFERENCES_MAX ? [all[0]!, ...all.slice(1 - REFERENCES_MAX)] : all;
  return {
    inReplyTo: kind === "forward" || id.length === 0 ? null : id,
    references: references.length > 0 ? references : null,
  };
}
