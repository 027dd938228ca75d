// What an action changes in an Email, and how it is undone. Values are named in full, so that a repeated request has the same effect.
import type { EmailSummary, Id } from "../jmap/types";

export type Places = Pick<EmailSummary, "id" | "mailboxIds" | "keywords" | "snoozed">;
export type Member = Places & Pick<EmailSummary, "threadId">;
/** The new properties of an Email; `null` when it stays as it is. */
export type Edit = (email: Places) => Partial<Omit<Places, "id">> | null;

/** Moves from the folder `from` to `to`; without `from`, out of all folders but `kept`. Keywords can change too. */
export function move(to: Id, from: Id | null, keywords: Record<string, boolean> = {}, kept: Id[] = []): Edit {
  return (email) => {
    const folders = Object.keys(email.mailboxIds);
    const stays = folders.filter((id) => id === to || (from === null ? kept.includes(id) : id !== from));
    if (stays.length === folders.length) return null;
    const mailboxIds = Object.fromEntries([...stays, to].map((id) => [id, true]));
    const words = withKeywords(email.keywords, keywords);
    return words ? { mailboxIds, keywords: words } : { mailboxIds };
  };
}

export function mark(keywords: Record<string, boolean>): Edit {
  return (email) => {
    const changed = withKeywords(email.keywords, keywords);
    return changed && { keywords: changed };
  };
}

/** An edit that takes no Email out of the folders `kept`. */
export function keeping(edit: Edit, kept: Id[]): Edit {
  return (email) => {
    const after = edit(email);
    const stays = Object.fromEntries(kept.filter((id) => email.mailboxIds[id]).map((id) => [id, true]));
    return after?.mailboxIds ? { ...after, mailboxIds: { ...after.mailboxIds, ...stays } } : after;
  };
}

/** An edit that also sets the time of return of the Emails that end up in `folder`. */
export function withSnoozed(edit: Edit, snoozed: EmailSummary["snoozed"], folder: Id): Edit {
  return (email) => {
    const moved = edit(email);
    return moved || email.mailboxIds[folder] ? { ...moved, snoozed } : null;
  };
}

function withKeywords(before: Record<string, boolean>, changed: Record<string, boolean>) {
  const entries = Object.entries(changed);
  if (entries.every(([name, isSet]) => Boolean(before[name]) === isSet)) return null;
  const after = { ...before, ...changed };
  return Object.fromEntries(Object.entries(after).filter(([, isSet]) => isSet));
}

/** The argument `update` of `Email/set`: patches that leave alone what others change meanwhile. */
export function patchOf(before: Places, after: ReturnType<Edit>): Record<string, unknown> {
  const patch: Record<string, unknown> = {};
  if (after && "snoozed" in after && after.snoozed?.until !== before.snoozed?.until)
    patch.snoozed = after.snoozed ?? null;
  for (const property of ["mailboxIds", "keywords"] as const) {
    const [old, wanted] = [before[property], after?.[property]];
    if (!wanted) continue;
    for (const key of Object.keys(wanted)) if (!old[key]) patch[`${property}/${escape(key)}`] = true;
    for (const key of Object.keys(old)) if (!wanted[key]) patch[`${property}/${escape(key)}`] = null;
  }
  return patch;
}

/** RFC 6901 section 3. */
const escape = (key: string) => key.replaceAll("~", "~0").replaceAll("/", "~1");
