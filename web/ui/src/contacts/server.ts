// Cards on the server: JMAP calls with the capability that they need (RFC 9610).
import {
  CONTACTS,
  jmap,
  JmapError,
  type Id,
  type Invocation,
  type SetError,
  type SetResponse,
} from "../jmap/client";
import { isSame } from "../compose/address";
import { items, type Card } from "./card";

const PAGE = 1000;
/** A change of any card refuses a save, and a phone that syncs makes many. */
const SAVE_ATTEMPTS_MAX = 5;

export interface Cards {
  list: Card[];
  state: string;
}

const batch = (calls: Invocation<object>[]) => jmap.batch(calls, { using: [CONTACTS] });

export function call<T>(method: string, args: object, repeatable = false): Promise<T> {
  return jmap.call<T>(method, args, [CONTACTS], { repeatable });
}

/**
 * All cards with some of their properties, and a state that is as old as the first of them. `show` gets those that are there while
 * more are read.
 */
export async function readCards(properties: string[], show?: (cards: Card[]) => void): Promise<Cards> {
  const cards: Cards = { list: [], state: "" };
  for (;;) {
    // A place in the list would change when cards come and go.
    const after = cards.list.length > 0 ? { anchor: cards.list.at(-1)!.id, anchorOffset: 1 } : {};
    const ids = { resultOf: "query", name: "ContactCard/query", path: "/ids" };
    const [query, got] = await batch([
      ["ContactCard/query", { ...after, limit: PAGE }, "query"],
      ["ContactCard/get", { "#ids": ids, properties }, "cards"],
    ]);
    for (const [name, { type, description }] of [query, got])
      if (name === "error") throw new JmapError(type, description);
    cards.state ||= got[1].state;
    cards.list.push(...got[1].list);
    if (query[1].ids.length < PAGE) return cards;
    show?.([...cards.list]);
  }
}

/** The card with an address. The filter finds longer addresses too. */
export async function findByEmail(address: string): Promise<Id | undefined> {
  const ids = { resultOf: "query", name: "ContactCard/query", path: "/ids" };
  const [, got] = await batch([
    ["ContactCard/query", { filter: { email: `"${address.replaceAll('"', "")}"` }, limit: PAGE }, "query"],
    ["ContactCard/get", { "#ids": ids, properties: ["emails"] }, "cards"],
  ]);
  if (got[0] === "error") throw new JmapError(got[1].type, got[1].description);
  const has = (card: Card) => items(card.emails).some((email) => isSame(email.address, address));
  return (got[1].list as Card[]).find(has)?.id;
}

export async function readCard(id: Id): Promise<Card | undefined> {
  return (await call<Cards>("ContactCard/get", { ids: [id] })).list[0];
}

/** Creates a card and returns its id. Its `uid` makes sure that a repetition creates no second one. */
export async function createCard(card: object): Promise<Id> {
  const args = { create: { card: { uid: `urn:uuid:${crypto.randomUUID()}`, ...card } } };
  const { created, notCreated } = await call<SetResponse>("ContactCard/set", args, true);
  const refused = notCreated?.card as (SetError & { existingId?: Id }) | undefined;
  const id = created?.card?.id ?? refused?.existingId;
  if (!id) throw new JmapError(refused?.type ?? "other", refused?.description ?? undefined);
  return id;
}

/** Saves the changes that `edit` makes of the card as it is now, and only while it is so. */
export async function updateCard(id: Id, edit: (current: Card) => object): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    const { list, state } = await call<Cards>("ContactCard/get", { ids: [id] });
    if (list.length === 0) throw new JmapError("notFound");
    const changes = edit(list[0]);
    if (Object.keys(changes).length === 0) return;
    try {
      const args = { ifInState: state, update: { [id]: changes } };
      const { notUpdated } = await call<SetResponse>("ContactCard/set", args, true);
      if (notUpdated?.[id]) throw new JmapError(notUpdated[id].type);
      return;
    } catch (error) {
      const isStale = error instanceof JmapError && error.type === "stateMismatch";
      if (!isStale || attempt === SAVE_ATTEMPTS_MAX) throw error;
    }
  }
}

export async function destroyCard(id: Id): Promise<void> {
  const { notDestroyed } = await call<SetResponse>("ContactCard/set", { destroy: [id] }, true);
  const type = notDestroyed?.[id]?.type;
  if (type && type !== "notFound") throw new JmapError(type);
}
