// A card as a form: what people edit of it, and the changes that follow. What the form does not show stays as it is.
import type { Id } from "../jmap/types";
import {
  addressParts,
  items,
  part,
  type Address,
  type AddressParts,
  type Card,
  type CardDate,
  type Component,
  type Labelled,
  type Phone,
} from "./card";

/** A card, or what a new one begins with. */
type Content = Partial<Card>;

/** `home`, `work`, `mobile`, `other`, or `label` for one that has a label of its own. */
export type Place = "home" | "work" | "mobile" | "fax" | "other" | "label";

export interface Line {
  /** The id in the card's list; new ones get one when they are saved. */
  id: Id | null;
  place: Place;
  value: string;
}

export type AddressLine = AddressParts & { id: Id | null; place: Place };

export interface Form {
  given: string;
  surname: string;
  company: string;
  title: string;
  emails: Line[];
  phones: Line[];
  addresses: AddressLine[];
  day: string;
  month: string;
  year: string;
  note: string;
}

/** With the address book that the card is saved in. */
export type PlacedForm = Form & { bookId: Id };

export function placeOf(item: Labelled & { features?: Phone["features"] }): Place {
  if (item.label) return "label";
  if (item.features?.mobile) return "mobile";
  if (item.features?.fax) return "fax";
  if (item.contexts?.work) return "work";
  return item.contexts?.private ? "home" : "other";
}

const HUMAN = /^(\d{4})-(\d\d)-(\d\d)/;

/** Year, month and day of a date; a moment has those that its text begins with. */
export function dateParts(date: CardDate | undefined): CardDate {
  const [, year, month, day] = HUMAN.exec(date?.utc ?? "") ?? [];
  return day ? { year: +year, month: +month, day: +day } : (date ?? {});
}

export const birthday = (card: Content) =>
  items(card.anniversaries).find(({ kind }) => kind === "birth")?.date;

export function toForm(card: Content): Form {
  const entries = <T>(list: Record<Id, T> | undefined) => Object.entries(list ?? {});
  const { year, month, day } = dateParts(birthday(card));
  // A name without parts: the last word is the surname.
  const [, first = "", last = ""] = /^(.*?)\s*(\S*)$/s.exec(card.name?.full?.trim() ?? "") ?? [];
  const isWhole = !card.name?.components?.length;
  return {
    given: isWhole ? first || last : part(card, "given", "given2"),
    surname: isWhole ? first && last : part(card, "surname", "surname2"),
    company: items(card.organizations)[0]?.name ?? "",
    title: items(card.titles)[0]?.name ?? "",
    emails: entries(card.emails).map(([id, item]) => ({ id, place: placeOf(item), value: item.address })),
    phones: entries(card.phones).map(([id, item]) => ({ id, place: placeOf(item), value: item.number })),
    addresses: entries(card.addresses).map(([id, item]) => ({
      id,
      place: placeOf(item),
      ...addressParts(item),
    })),
    day: String(day ?? ""),
    month: String(month ?? ""),
    year: String(year ?? ""),
    note: items(card.notes)[0]?.note ?? "",
  };
}

/** An object with a place changed and everything else kept. */
function placed<T extends Labelled & { features?: Phone["features"] }>(item: T, place: Place): T {
  if (place === placeOf(item)) return item;
  const { label: _label, contexts: _contexts, features: _features, ...rest } = item;
  const contexts = { home: { private: true }, work: { work: true } }[place as "home" | "work"];
  const features = { mobile: { mobile: true }, fax: { fax: true } }[place as "mobile" | "fax"];
  return { ...rest, ...(contexts && { contexts }), ...(features && { features }) } as unknown as T;
}

type List<T> = Record<Id, T>;

/** A list with the lines of a form: unchanged objects stay, and empty lines go. */
function list<L extends { id: Id | null; place: Place }, T extends Labelled>(
  old: List<T> | undefined,
  lines: L[],
  isEmpty: (line: L) => boolean,
  write: (item: T | undefined, line: L) => T,
): List<T> {
  const result: List<T> = {};
  let next = 1;
  const fresh = () => {
    while (`${next}` in (old ?? {}) || `${next}` in result) next++;
    return `${next}`;
  };
  for (const line of lines) {
    if (isEmpty(line)) continue;
    const item = line.id === null ? undefined : old?.[line.id];
    result[line.id ?? fresh()] = placed(write(item, line), line.place);
  }
  return result;
}

/** The first object of a list with another text, or gone when the text is empty. */
function first<T extends object>(old: List<T> | undefined, name: keyof T, text: string): List<T> {
  const [id = "1", item] = Object.entries(old ?? {})[0] ?? [];
  // Phones write a department without a company, and notes that end in blanks.
  if (item && (item[name] ?? "") === text) return old!;
  const { [id]: _, ...rest } = old ?? {};
  return text.trim() ? { [id]: { ...item, [name]: text.trim() } as T, ...rest } : rest;
}

function nameOf(card: Content, form: Form): Card["name"] {
  const before = toForm(card);
  if (form.given.trim() === before.given && form.surname.trim() === before.surname) return card.name;
  const kept = (card.name?.components ?? []).filter(
    ({ kind }) => !["given", "given2", "surname", "surname2", "separator"].includes(kind),
  );
  const own: Component[] = [
    { kind: "given", value: form.given.trim() },
    { kind: "surname", value: form.surname.trim() },
  ];
  const components = [...kept, ...own.filter(({ value }) => value)];
  return components.length > 0 ? { components } : undefined;
}

const KINDS: [keyof AddressParts, string][] = [
  ["street", "name"],
  ["postcode", "postcode"],
  ["city", "locality"],
  ["region", "region"],
  ["country", "country"],
];

function writeAddress(item: Address | undefined, line: AddressLine): Address {
  const before = addressParts(item ?? {});
  if (item && KINDS.every(([name]) => before[name] === line[name].trim())) return item;
  const {
    components: _components,
    full: _full,
    isOrdered: _ordered,
    defaultSeparator: _,
    ...rest
  } = item ?? {};
  const parts = KINDS.map(([name, kind]) => ({ kind, value: line[name].trim() }));
  return { ...rest, components: parts.filter(({ value }) => value) };
}

function anniversaries(card: Content, form: Form): Card["anniversaries"] {
  const { day, month, year } = toForm(card);
  if (day === form.day && month === form.month && year === form.year) return card.anniversaries;
  const others = Object.entries(card.anniversaries ?? {}).filter(([, { kind }]) => kind !== "birth");
  const number = (text: string) => (Number(text) > 0 ? Number(text) : undefined);
  const date = { year: number(form.year), month: number(form.month), day: number(form.day) };
  const given = Object.fromEntries(Object.entries(date).filter(([, value]) => value !== undefined));
  const own = Object.keys(given).length > 0 ? [["birthday", { kind: "birth", date: given }]] : [];
  return Object.fromEntries([...others, ...own]);
}

/** The properties of the card that differ when the form is saved; `null` for those that are gone (RFC 8620 section 5.3). */
export function changes(card: Content, form: Form): Record<string, unknown> {
  const isBlank = ({ value }: Line) => !value.trim();
  const next: Partial<Card> = {
    name: nameOf(card, form),
    organizations: first(card.organizations, "name", form.company),
    titles: first(card.titles, "name", form.title),
    emails: list(card.emails, form.emails, isBlank, (item, line) => ({
      ...item,
      address: line.value.trim(),
    })),
    phones: list(card.phones, form.phones, isBlank, (item, line) => ({ ...item, number: line.value.trim() })),
    addresses: list(
      card.addresses,
      form.addresses,
      (line) => KINDS.every(([name]) => !line[name].trim()),
      writeAddress,
    ),
    anniversaries: anniversaries(card, form),
    notes: first(card.notes, "note", form.note),
  };
  const filled = (value: unknown) => (value && Object.keys(value).length > 0 ? value : null);
  const names = Object.keys(next) as (keyof Card)[];
  const changed = names.filter(
    (name) => JSON.stringify(filled(next[name])) !== JSON.stringify(filled(card[name])),
  );
  return Object.fromEntries(changed.map((name) => [name, filled(next[name])]));
}
