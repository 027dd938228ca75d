// Deleted mail, events and contacts that the node still keeps, by `/account/deleted`.
import { ask, type Answer } from "./owner.svelte";

export type Kind = "mail" | "events" | "contacts";

/** An event or a contact has its collection as `folder`, and its title as `subject`. */
export interface DeletedMessage {
  id: string;
  deleted: string;
  folder: string;
  from: string;
  subject: string;
}

export interface DeletedPage {
  messages: DeletedMessage[];
  /** The messages of all pages of a list, or those that one request recovered. */
  count: number;
  /** Those that the account has already. */
  skipped?: number;
  /** Present if a message of the request stays deleted. */
  notes?: string[];
  next: string | null;
}

/** A page of what was deleted since a time in milliseconds, the latest first. */
export const listDeleted = (kind: Kind, since: number, cursor: string | null) =>
  ask<DeletedPage>("GET", `/deleted?since=${since}&kind=${kind}${cursor ? `&cursor=${cursor}` : ""}`);

/** Recovers page after page. Returns how many items are back, and why the others are not. */
export async function recover(kind: Kind, selection: { since: number } | { ids: string[] }) {
  let count = 0;
  let skipped = 0;
  let isPartial = false;
  let cursor: string | null = null;
  do {
    const answer: Answer<DeletedPage> = await ask("POST", "/deleted", { ...selection, kind, cursor });
    if (answer.failure !== null) return { count, skipped, isPartial, failure: answer.failure };
    count += answer.value.count;
    skipped += answer.value.skipped ?? 0;
    if (answer.value.notes?.length) isPartial = true;
    cursor = answer.value.next;
  } while (cursor);
  return { count, skipped, isPartial, failure: null };
}
