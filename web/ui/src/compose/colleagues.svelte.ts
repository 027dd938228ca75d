// The users and lists of the own domain. The node is asked as the user types, and its answers add up to one list that
// `suggest` filters, so a late answer does no harm.
import { CONTACTS, jmap, type Id } from "../jmap/client";
import { isSame } from "./address";
import type { Person } from "./people";
import type { Address } from "./types";

interface Colleague extends Address {
  kind: "individual" | "group";
}

/** More than are suggested, since some are chosen already. */
const PER_QUERY_MAX = 20;
/** Fast typing causes one request. */
const PAUSE_MS = 120;
/** Saving an event waits for names, but can do without them. */
const WAIT_MS_MAX = 3000;

/** With their user: another one may log in on this page. */
let found = $state.raw<{ user: Id; list: Colleague[] }>({ user: "", list: [] });
const requests: Record<string, Promise<boolean> | undefined> = {};
let timer: ReturnType<typeof setTimeout> | undefined;

/** Those found so far. Reactive. */
export const colleagues = (): Colleague[] => (found.user === jmap.ownAccount ? found.list : []);

/** `people`, then the other colleagues: an answer that arrives must not move the suggestion that is selected. */
export function withColleagues(people: Person[]): Person[] {
  const named = people.map((person) => {
    const isNameless = !person.name || person.name === person.email;
    const name = isNameless && colleagues().find(({ email }) => isSame(email, person.email))?.name;
    return name ? { ...person, name } : person;
  });
  const known = people.map(({ email }) => email.toLowerCase());
  const others = colleagues().filter(({ email }) => !known.includes(email.toLowerCase()));
  return [...named, ...others.map(({ name, email }) => ({ name, email, weight: 0 }))];
}

export function lookUpSoon(text: string): void {
  clearTimeout(timer);
  if (text.trim()) timer = setTimeout(() => void lookUp(text), PAUSE_MS);
}

/** Whether the node has answered. Fields work without its answer. */
export function lookUp(typed: string): Promise<boolean> {
  const text = typed.trim().toLowerCase();
  const key = `${jmap.ownAccount} ${text}`;
  const failed = () => {
    requests[key] = undefined;
    return false;
  };
  return (requests[key] ??= ask(text).then(() => true, failed));
}

async function ask(text: string): Promise<void> {
  const user = jmap.ownAccount;
  const args = { text, limit: PER_QUERY_MAX };
  const options = { signal: AbortSignal.timeout(WAIT_MS_MAX) };
  const { list } = await jmap.own.call<{ list: Colleague[] }>("Colleague/query", args, [CONTACTS], options);
  if (user !== jmap.ownAccount) return;

  const known = colleagues();
  found = {
    user,
    list: [...known, ...list.filter((one) => !known.some(({ email }) => email === one.email))],
  };
}
