// Who is suggested in address fields: recipients of sent mail, senders of received mail, and contacts.
import { jmap, type Id, type Invocation } from "../jmap/client";
import { items, personName, type Card } from "../contacts/card";
import { recipientGroups, type Recipients } from "../contacts/groups";
import { readCards } from "../contacts/server";
import { listOf, t } from "../text";
import { fold } from "../text/foreign";
import { showToast } from "../ui/toasts.svelte";
import { account } from "./account";
import { isSame, withQuotes } from "./address";
import { participantsOf } from "./addressing";
import { getOriginals } from "./sender";
import type { Address } from "./types";
import { firstTimeRecipients } from "./warnings";

export interface Person extends Address {
  /** Higher for those who are written to often and lately. */
  weight: number;
  /** Of a contact group, whose `email` is empty. */
  members?: Recipients;
}

export interface People {
  list: Person[];
  /** Addresses in lower case that got mail from here. */
  written: Set<string>;
}

const SENT_MAX = 500;
const RECEIVED_MAX = 200;
const SUGGESTIONS_MAX = 6;
/** Above contacts who never got mail, below people who did lately. */
const GROUP_WEIGHT = 0.6;

interface Mail {
  from?: Address[] | null;
  to?: Address[] | null;
  cc?: Address[] | null;
  bcc?: Address[] | null;
}

/** Counts people; both lists begin with the newest mail. */
export function count(sent: Mail[], received: Mail[], contacts: Address[]): People {
  const people = new Map<string, Person>();
  const add = ({ name, email }: Address, weight: number) => {
    const known = people.get(email.toLowerCase());
    if (known) Object.assign(known, { name: known.name || name, weight: known.weight + weight });
    else people.set(email.toLowerCase(), { name, email, weight });
  };
  sent.forEach(({ to, cc, bcc }, index) =>
    [to, cc, bcc].forEach((list) =>
      list?.forEach((each) => add({ ...each, email: withQuotes(each.email) }, 1 / (1 + index / 50))),
    ),
  );
  const written = new Set(people.keys());
  contacts.forEach((each) => add(each, 0.5));
  received.forEach(({ from }) => from?.forEach((each) => add(each, 0.02)));
  return { list: [...people.values()].sort((one, other) => other.weight - one.weight), written };
}

/** People of whom a word of the name, or the address, begins with each word of `text`. */
export function suggest(people: Person[], text: string, chosen: Address[]): Person[] {
  const words = fold(text).split(/\s+/).filter(Boolean);
  if (words.length === 0) return [];
  const fits = ({ name, email }: Person) => {
    const starts = [...fold(name ?? "").split(/[\s,.'"()-]+/), ...fold(email).split(/[.@+_-]/), fold(email)];
    return words.every((word) => starts.some((start) => start.startsWith(word)));
  };
  const isChosen = (person: Person) => chosen.some((each) => isSame(each.email, person.email));
  return people.filter((person) => fits(person) && !isChosen(person)).slice(0, SUGGESTIONS_MAX);
}

/** Each address of the cards with the name of its owner. */
export function fromCards(cards: Pick<Card, "name" | "emails">[]): Address[] {
  return cards.flatMap((card) =>
    items(card.emails).map(({ address }) => ({ name: personName(card) || null, email: address })),
  );
}

/** The addresses of a group; names the members who are left out. */
export function expandGroup({ addresses, missing }: Recipients): Address[] {
  const names = listOf(missing.map((name) => name || t("contacts.unnamed")));
  if (missing.length > 0) showToast(t("contacts.leftOut", { names }));
  return addresses;
}

/** The recipients that a suggestion stands for. */
export const addressesOf = ({ name, email, members }: Person) =>
  members ? expandGroup(members) : [{ name, email }];

let loaded: Promise<People> | null = null;

/** Read once for a page; empty when no node answers. */
export function people(sent: Id): Promise<People> {
  loaded ??= load(sent).catch(() => {
    loaded = null;
    return { list: [], written: new Set() };
  });
  return loaded;
}

/** Makes the next composer read again, after a message was sent. */
export function forgetPeople(): void {
  loaded = null;
  answers.clear();
}

async function load(sent: Id): Promise<People> {
  const sort = [{ property: "receivedAt", isAscending: false }];
  const get = (query: string, properties: string[]) => ({
    "#ids": { resultOf: query, name: "Email/query", path: "/ids" },
    properties,
  });
  const cards = readCards(["name", "emails", "organizations", "uid", "kind", "members", "keywords"]);
  const calls: Invocation<object>[] = [
    ["Email/query", { filter: { inMailbox: sent }, sort, limit: SENT_MAX }, "sent"],
    ["Email/get", get("sent", ["to", "cc", "bcc"]), "to"],
    ["Email/query", { filter: { notKeyword: "$junk" }, sort, limit: RECEIVED_MAX }, "received"],
    ["Email/get", get("received", ["from"]), "from"],
  ];
  const contacts = cards.then(
    ({ list }) => list,
    () => [],
  );
  const responses = await jmap.own.batch(calls);
  const list = (id: string) => responses.find(([, , call]) => call === id)?.[1].list ?? [];
  const book = await contacts;
  const counted = count(list("to"), list("from"), fromCards(book));
  counted.list.push(...recipientGroups(book).map((group) => ({ ...group, email: "", weight: GROUP_WEIGHT })));
  counted.list.sort((one, other) => other.weight - one.weight);
  return counted;
}

const answers = new Map<string, Promise<boolean>>();
/** More new recipients are a list that somebody has pasted. */
const NEW_MAX = 5;

/**
 * Recipients that never got mail from here, and are not in the `answered` message. What the read part of Sent does not
 * show is looked up.
 */
export async function newRecipients(recipients: Address[], answered?: Id): Promise<Address[]> {
  const { sent } = await account();
  const { written } = await people(sent);
  const strangers = firstTimeRecipients(recipients, written);
  const named = answered && strangers.length > 0 ? await namedIn(answered) : [];
  const candidates = strangers.filter(({ email }) => !named.some((each) => isSame(each.email, email)));
  if (candidates.length > NEW_MAX) return [];
  const isNew = await Promise.all(candidates.map(({ email }) => isFirstTime(email, sent)));
  return candidates.filter((_, index) => isNew[index]);
}

async function namedIn(id: Id): Promise<Address[]> {
  const originals = await getOriginals({ ids: [id], properties: [] }).catch(() => []);
  return originals.flatMap(participantsOf);
}

function isFirstTime(email: string, sent: Id): Promise<boolean> {
  const known = answers.get(email);
  if (known) return known;
  const recipient = { operator: "OR", conditions: [{ to: email }, { cc: email }, { bcc: email }] };
  const filter = { operator: "AND", conditions: [{ inMailbox: sent }, recipient] };
  const answer = jmap.own.call<{ ids: Id[] }>("Email/query", { filter, limit: 1 }).then(
    ({ ids }) => ids.length === 0,
    () => false,
  );
  answers.set(email, answer);
  return answer;
}
