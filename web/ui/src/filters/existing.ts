// Applies a rule to mail that has already arrived. Such mail is never forwarded, and never deleted permanently.
import { jmap, type Id } from "../jmap/client";
import { findAll } from "../mail/apply";
import type { Edit, Places } from "../mail/edits";
import { matchesRule, propertiesFor, type Candidate } from "./matching";
import { keywordOf, type Rule } from "./rules";

/** Small enough for steady progress, and for the server's limits on what one request reads. */
const HEADERS_PER_GET = 200;
const BODIES_PER_GET = 20;
const BODY_BYTES_PER_GET = 4_000_000;

type Found = Places & Candidate;

/** The Emails of a folder that meet the rule's conditions. `progress` gets a share from 0 to 1. */
export async function findMatches(
  rule: Rule,
  folder: Id,
  progress: (share: number) => void,
  signal: AbortSignal,
): Promise<Places[]> {
  const all = [...new Set((await findAll({ inMailbox: folder })).map(({ id }) => id))];
  const properties = ["mailboxIds", "keywords", ...propertiesFor(rule)];
  const matches: Places[] = [];
  for (let start = 0; start < all.length; start += HEADERS_PER_GET) {
    const ids = all.slice(start, start + HEADERS_PER_GET);
    const { list } = await jmap.call<{ list: Found[] }>("Email/get", { ids, properties }, [], { signal });
    matches.push(...list.filter((email) => matchesRule(rule, email)));
    for (const batch of batches(list.filter((email) => matchesRule(rule, email) === undefined))) {
      signal.throwIfAborted();
      const { readBodies, textsOf } = await import("./bodyTexts");
      for (const body of await readBodies(batch.map(({ id }) => id))) {
        const email = batch.find(({ id }) => id === body.id)!;
        if (matchesRule(rule, { ...email, texts: await textsOf(body) })) matches.push(email);
      }
    }
    progress((start + ids.length) / all.length);
  }
  return matches;
}

function batches(emails: Found[]): Found[][] {
  const all: Found[][] = [];
  for (const email of emails) {
    const last = all.at(-1);
    const bytes = last?.reduce((sum, { size }) => sum + size, email.size) ?? 0;
    if (last && last.length < BODIES_PER_GET && bytes <= BODY_BYTES_PER_GET) last.push(email);
    else all.push([email]);
  }
  return all;
}

/** What the rule's actions do to an Email in `folder`. */
export function editOf({ actions }: Rule, folder: Id, trash: Id | undefined): Edit {
  const has = (name: string) => actions.some(({ action }) => action === name);
  const targets = actions.flatMap((action) => action.folder ?? []);
  if (has("delete") && targets.length === 0 && trash) targets.push(trash);
  const leaves = targets.length > 0 && (has("move") || has("delete"));
  const keywords = actions.flatMap((action) => keywordOf(action) ?? []);
  const setOf = (names: string[]) => Object.fromEntries(names.map((name) => [name, true]));
  return (email) => ({
    mailboxIds: setOf([
      ...Object.keys(email.mailboxIds).filter((id) => !leaves || id !== folder),
      ...targets,
    ]),
    keywords: { ...email.keywords, ...setOf(keywords) },
  });
}
