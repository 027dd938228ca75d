// Cards in JSContact's form (RFC 9553) as far as the page knows them, and how they are shown, sorted and found.
import type { EmailAddress, Id } from "../jmap/types";
import { fold, visible } from "../text/foreign";

export interface Component {
  kind: string;
  value: string;
}

/** What has a place in several lists: at home, at work, or with a label of its own. */
export interface Labelled {
  contexts?: Record<string, boolean>;
  label?: string;
}

export type Email = Labelled & { address: string; pref?: number };
export type Phone = Labelled & { number: string; features?: Record<string, boolean> };
export type Address = Labelled & {
  components?: Component[];
  isOrdered?: boolean;
  defaultSeparator?: string;
  full?: string;
};
export type Link = Labelled & { uri: string };
/** A part of a date (RFC 9553 section 2.8.1), or a moment. */
export type CardDate = { year?: number; month?: number; day?: number; utc?: string };

type List<T> = Record<Id, T>;

export interface Card {
  id: Id;
  uid?: string;
  kind?: string;
  /** It has exactly one. */
  addressBookIds?: Record<Id, boolean>;
  /** Names of its groups. */
  keywords?: Record<string, boolean>;
  /** Of a group: the `uid` of each member. */
  members?: Record<string, boolean>;
  name?: { full?: string; components?: Component[]; isOrdered?: boolean; defaultSeparator?: string };
  nicknames?: List<{ name: string }>;
  organizations?: List<{ name?: string }>;
  titles?: List<{ name: string }>;
  emails?: List<Email>;
  phones?: List<Phone>;
  addresses?: List<Address>;
  links?: List<Link>;
  anniversaries?: List<{ kind?: string; date?: CardDate }>;
  notes?: List<{ note: string }>;
  media?: List<{ kind?: string; uri?: string }>;
}

/** What the list and its search need; pictures are loaded with the card that is open. */
export const LISTED = [
  ...["uid", "kind", "name", "nicknames", "organizations", "titles"],
  ...["emails", "phones", "addresses", "notes", "keywords", "members", "addressBookIds"],
];

export const DEFAULT_BOOK = "contacts";

export const bookOf = (card: Card): Id => Object.keys(card.addressBookIds ?? {})[0] ?? DEFAULT_BOOK;

/** A text for people; cards may have something else in its place. */
export const clean = (text: unknown) => (typeof text === "string" ? visible(text) : "");

export const items = <T>(list: List<T> | undefined): T[] => Object.values(list ?? {});

/** Google puts every contact into "myContacts". */
export const keywords = (card: Card) =>
  Object.keys(card.keywords ?? {}).filter((word) => word !== "myContacts");

/** The components of a name of some kinds, with spaces between them. */
export function part({ name }: Pick<Card, "name">, ...kinds: string[]): string {
  const parts = (name?.components ?? []).filter(({ kind }) => kinds.includes(kind));
  return clean(parts.map(({ value }) => value).join(" "));
}

/** The order of a name whose components have none. */
const NAME_ORDER = ["title", "given", "given2", "surname", "surname2", "generation", "credential"];

/** The name of a person; empty when the card has none. */
export function personName(card: Pick<Card, "name">): string {
  const { full, isOrdered, components = [], defaultSeparator = " " } = card.name ?? {};
  if (clean(full)) return clean(full);
  if (!isOrdered)
    return NAME_ORDER.map((kind) => part(card, kind))
      .filter(Boolean)
      .join(" ");
  const joined = components.reduce((text, { kind, value }, at) => {
    const isJoined = at === 0 || kind === "separator" || components[at - 1].kind === "separator";
    return text + (isJoined ? "" : defaultSeparator) + value;
  }, "");
  return clean(joined);
}

/** A picture that is in the card itself: those of other servers would tell them who looks at it. */
export function photoOf(card: Card): string | undefined {
  const photos = items(card.media).filter(({ kind }) => kind === "photo");
  return photos.map(({ uri }) => uri ?? "").find((uri) => /^data:image\/(png|jpeg|gif|webp)[;,]/i.test(uri));
}

export const company = (card: Card) => clean(items(card.organizations)[0]?.name);
export const firstEmail = (card: Card) => clean(items(card.emails)[0]?.address);

/** How a card is called: by its person, company or address; empty when it has nothing of these. */
export function cardName(card: Card): string {
  const others = [
    items(card.nicknames)[0]?.name,
    company(card),
    firstEmail(card),
    items(card.phones)[0]?.number,
  ];
  return personName(card) || others.map(clean).find(Boolean) || "";
}

/** A link to write to these people. Nothing in a card can add another recipient. */
export function mailtoAll(people: EmailAddress[]): string {
  const recipients = people.map((person) => {
    const name = person.name?.replace(/["\\\s]+/g, " ");
    const plain = person.email.replace(/[<>,;"\s]/g, "");
    return encodeURIComponent(name ? `"${name}" <${plain}>` : plain);
  });
  return `mailto:${recipients.join(",")}`;
}

export const mailto = (card: Card, email: string) => mailtoAll([{ name: personName(card), email }]);

/** For the colour and the initials of a card. */
export const asPerson = (card: Card) => ({
  name: cardName(card) || null,
  email: firstEmail(card) || card.id,
});

/** The lines of an address as they are written on a letter. */
export function addressLines(address: Address): string[] {
  const { components = [], isOrdered, defaultSeparator = " ", full } = address;
  if (clean(full)) return clean(full).split(/\r?\n/);
  if (isOrdered && defaultSeparator.includes("\n"))
    return components.map(({ value }) => clean(value)).filter(Boolean);
  const { street, postcode, city, region, country } = addressParts(address);
  return [...street.split("\n"), [postcode, city].filter(Boolean).join(" "), region, country].filter(Boolean);
}

export interface AddressParts {
  street: string;
  postcode: string;
  city: string;
  region: string;
  country: string;
}

const PLACES = ["postcode", "locality", "region", "country", "separator"];

export function addressParts({ components = [], full }: Address): AddressParts {
  const of = (kind: string) =>
    clean(components.flatMap((each) => (each.kind === kind ? [each.value] : [])).join(" "));
  const street = components.filter(({ kind }) => !PLACES.includes(kind)).map(({ value }) => value);
  return {
    street: clean(components.length > 0 ? street.join(" ") : full),
    postcode: of("postcode"),
    city: of("locality"),
    region: of("region"),
    country: of("country"),
  };
}

/** By surname or by what is shown, in the order of the reader's language. */
export function compareCards(language: string): (one: Card, other: Card) => number {
  const { compare } = new Intl.Collator(language, { sensitivity: "base", numeric: true });
  const keys = new Map<Card, string>();
  const key = (card: Card) => {
    if (!keys.has(card)) keys.set(card, cardName(card) || "\uffff");
    return keys.get(card)!;
  };
  return (one, other) => compare(key(one), key(other)) || (one.id < other.id ? -1 : 1);
}

const found = new WeakMap<Card, string>();

function searched(card: Card): string {
  let text = found.get(card);
  if (text === undefined) {
    const parts = [
      personName(card),
      ...items(card.nicknames).map(({ name }) => name),
      ...items(card.organizations).map(({ name }) => name),
      ...items(card.titles).map(({ name }) => name),
      ...items(card.emails).map(({ address }) => address),
      ...items(card.phones).flatMap(({ number }) => [number, String(number).replace(/[^\d+]/g, "")]),
      ...items(card.addresses).flatMap(addressLines),
      ...items(card.notes).map(({ note }) => note),
      ...keywords(card),
    ];
    found.set(card, (text = fold(parts.map(clean).join("\n"))));
  }
  return text;
}

/** Whether each word is somewhere in the card. */
export function matches(card: Card, text: string): boolean {
  return fold(text)
    .split(/\s+/)
    .every((word) => searched(card).includes(word));
}
