// Deleted mail that the node still keeps, by `/account/deleted`.
import { ask, type Answer } from "./owner.svelte";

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
  /** Present if a message of the request stays deleted. */
  notes?: string[];
  next: string | null;
}

/** A page of what was deleted since a time in milliseconds, the latest first. */
export const listDeleted = (since: number, cursor: string | null) =>
  ask<DeletedPage>("GET", `/deleted?since=${since}${cursor ? `&cursor=${cursor}` : ""}`);

/** Recovers page after page. Returns how many messages are back, and why the others are not. */
export async function recover(selection: { since: number } | { ids: string[] }) {
  let count = 0;
  let isPartial = false;
  let cursor: string | null = null;
  do {
    const answer: Answer<DeletedPage> = await ask("POST", "/deleted", { ...selection, cursor });
    if (answer.failure !== null) return { count, isPartial, failure: answer.failure };
    count += answer.value.count;
    if (answer.value.notes?.length) isPartial = true;
    cursor = answer.value.next;
  } while (cursor);
  return { count, isPartial, failure: null };
}
