// What a reply or forward takes from its original: recipients, identity, subject and threading fields (RFC 5322 section 3.6.4).

import { isSame, unique } from "./address";
import type { Email } from "../jmap/client";
import type { Address, Identity, ReplyKind } from "./types";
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
function reachable(addresses: Address[] | null | undefined): Address[] {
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

export interface Recipients {
  to: Address[];
  cc: Address[];
}

/** Recipients of a reply. A reply to one's own mail goes to those who got it. */
export function recipients(email: Email, kind: ReplyKind, own: string[]): Recipients {
  if (kind === "forward") return { to: [], cc: [] };
  const [from, addressed, copied] = [email.from, email.to, email.cc].map(reachable);
  const isOwn = from.length > 0 && from.every((each) => own.some((address) => isSame(address, each.email)));
  const others = unique([...addressed, ...copied], own);
  if (isOwn) {
    const to = unique(addressed, own);
    const first = to.length > 0 ? to : unique(addressed.length > 0 ? addressed : from);
    return {
      to: first,
      cc: kind === "replyAll" ? unique(copied, [...own, ...first.map((each) => each.email)]) : [],
    };
  }
  const authors = [reachable(email.replyTo), from, reachable(email.sender)];
  const to = unique(authors.find((list) => list.length > 0) ?? []);
  if (kind === "reply") return { to, cc: [] };
  if (to.length === 0) return { to: others, cc: [] };
  return {
    to,
    cc: unique(
      others,
      to.map((each) => each.email),
    ),
  };
}

/** The identity that the original was sent to or from, else the first. */
export function identityFor(email: Email | null, identities: Identity[]): Identity | undefined {
  const addresses = [
    ...(email?.to ?? []),
    ...(email?.cc ?? []),
    ...(email?.bcc ?? []),
    ...(email?.from ?? []),
  ];
  return (
    identities.find((identity) => addresses.some((each) => isSame(each.email, identity.email))) ??
    identities[0]
  );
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
