// Contact groups: cards of the kind `group` (RFC 9553 section 2.1.6), and the categories that Google and Outlook use.
import type { EmailAddress } from "../jmap/types";
import { cardName, clean, items, keywords, personName, type Card } from "./card";

export const isGroup = (card: Card) => card.kind === "group";

/** Apple writes `urn:uuid:` before a member, but not before the UID that it refers to. */
export const bareUid = (uid = "") => uid.replace(/^urn:uuid:/i, "");
const references = (group: Card) => Object.keys(group.members ?? {});

export function membersOf(group: Card, cards: Card[]): Card[] {
  const uids = new Set(references(group).map((uid) => bareUid(uid)));
  return uids.size === 0 ? [] : cards.filter(({ uid }) => uids.has(bareUid(uid)));
}

/** Members that are an address instead of a card (RFC 6350 section 6.6.5). */
export const addressMembers = (group: Card) =>
  references(group).flatMap((uri) => /^mailto:([^?]+)/i.exec(uri)?.[1] ?? []);

export function preferredEmail(card: Card): string {
  const rank = ({ pref = Number.MAX_VALUE }) => pref;
  return clean(items(card.emails).sort((one, other) => rank(one) - rank(other))[0]?.address);
}

export interface Recipients {
  addresses: EmailAddress[];
  /** Names of the members that have no address. */
  missing: string[];
}

/** One address for each of `chosen`; groups are replaced by their members, at any depth. */
export function recipientsOf(chosen: Card[], cards: Card[]): Recipients {
  const [reached, addresses, missing] = [new Set(chosen), new Map<string, EmailAddress>(), [] as string[]];
  const add = (name: string, email: string) =>
    addresses.set(email.toLowerCase(), { name: name || null, email });
  for (const card of reached) {
    if (isGroup(card) && references(card).length > 0) {
      membersOf(card, cards).forEach((member) => reached.add(member));
      addressMembers(card).forEach((address) => add("", address));
    } else if (preferredEmail(card)) add(personName(card), preferredEmail(card));
    else missing.push(cardName(card));
  }
  return { addresses: [...addresses.values()], missing };
}

/** The groups and categories that can be written to. */
export function recipientGroups(cards: Card[]): { name: string; members: Recipients }[] {
  const named = (name: string, chosen: Card[]) => ({
    name: clean(name),
    members: recipientsOf(chosen, cards),
  });
  return [
    ...cards.filter(isGroup).map((group) => named(cardName(group), [group])),
    ...[...new Set(cards.flatMap(keywords))].map((name) =>
      named(
        name,
        cards.filter((card) => card.keywords?.[name] === true),
      ),
    ),
  ].filter(({ members }) => members.addresses.length > 0);
}

/** The members of `group` after the user's choices, by uid. Members without a card stay. */
export function withMembers(group: Card | undefined, choices: Map<string, boolean>): Record<string, boolean> {
  const decided = new Set([...choices.keys()].map((uid) => bareUid(uid)));
  const kept = Object.entries(group?.members ?? {}).filter(([uid]) => !decided.has(bareUid(uid)));
  return Object.fromEntries([...kept, ...choices].filter(([, isMember]) => isMember));
}
