// Evaluates a rule as the server evaluates the script that script.ts writes for it. The server's search cannot do
// this: it compares words and ignores accents.
import type { EmailAddress } from "../jmap/types";
import type { Condition, Field, Rule, Test } from "./rules";

/** An Email with the properties of `propertiesFor`, and the text of each of its text parts. */
export interface Candidate {
  size: number;
  texts?: string[];
  [header: `header:${string}`]: string[] | (EmailAddress[] | null)[];
}

const HEADERS: Partial<Record<Field, string[]>> = {
  from: ["From"],
  to: ["To", "Cc"],
  subject: ["Subject"],
  list: ["List-Id"],
};
const hasAddresses = (field: Field) => field === "from" || field === "to";
const property = (name: string, form: string) => `header:${name}:as${form}:all` as const;

export function propertiesFor({ conditions }: Rule): string[] {
  const headers = conditions.flatMap(({ field }) => {
    const forms = hasAddresses(field) ? ["Raw", "Addresses"] : ["Text"];
    return (HEADERS[field] ?? []).flatMap((name) => forms.map((form) => property(name, form)));
  });
  return ["size", ...new Set(headers)];
}

/** `undefined` if the answer depends on `texts`, and these are missing. */
export function matchesRule({ match, conditions }: Rule, email: Candidate): boolean | undefined {
  const results = conditions.map((condition) => holds(condition, email));
  const decisive = match === "any";
  if (results.includes(decisive)) return decisive;
  return results.includes(undefined) ? undefined : !decisive;
}

function holds({ field, test, value }: Condition, email: Candidate): boolean | undefined {
  if (field === "any") return true;
  if (field === "size") return test === "over" ? email.size > +value * 1024 : email.size < +value * 1024;
  if (field === "list" && test === "is")
    return holds({ field, test: "contains", value: `<${value}>` }, email);
  const values = (name: string) => {
    if (!hasAddresses(field)) return (email[property(name, "Text")] as string[]).map((text) => text.trim());
    if (test !== "is") return (email[property(name, "Raw")] as string[]).map(decodeHeader);
    const lists = email[property(name, "Addresses")] as (EmailAddress[] | null)[];
    return lists.flatMap((list) => list ?? []).map((address) => address.email);
  };
  const texts = field === "body" ? email.texts : HEADERS[field]!.flatMap(values);
  const [fold, units] = needsUnicode(value) ? [foldUnicode, characters] : [foldAscii, octets];
  return texts?.some((text) => compare(test, fold(text), fold(value), units));
}

/** Sieve's default comparator, `i;ascii-casemap`. */
export const foldAscii = (text: string) => text.replace(/[A-Z]+/g, (letters) => letters.toLowerCase());

/** Whether a value has a letter whose case the default comparator does not ignore. */
export const needsUnicode = (value: string) => /(?![A-Za-z])\p{Changes_When_Casemapped}/u.test(value);

/** `i;unicode-casemap` (RFC 5051), which leaves a letter alone whose upper case is longer. */
function foldUnicode(text: string): string {
  const upper = (letter: string) =>
    letter.toUpperCase().length === letter.length ? letter.toUpperCase() : letter;
  const fold = (letters: string) => letters.replace(/\p{Changes_When_Uppercased}/gu, upper);
  return fold(fold(text.normalize("NFC")).normalize("NFKD"));
}

type Units = Uint8Array | Uint32Array;

/** `?` in a pattern stands for one of the `units`. */
function compare(test: Test, text: string, key: string, units: (text: string) => Units): boolean {
  if (test === "matches") return matchesGlob(units(text), units(key));
  return test === "is" ? text === key : text.includes(key);
}

const octets = (text: string) => new TextEncoder().encode(text);
const characters = (text: string) => Uint32Array.from(text.normalize("NFC"), (one) => one.codePointAt(0)!);
const [STAR, ANY, ESCAPE] = octets("*?\\");

/** RFC 5228 section 2.7.1. A regular expression would backtrack for minutes with a few stars. */
function matchesGlob(text: Units, key: Units): boolean {
  let [inText, inKey] = [0, 0];
  let star: { inText: number; inKey: number } | undefined;
  while (inText < text.length) {
    const escape = key[inKey] === ESCAPE && inKey + 1 < key.length ? 1 : 0;
    if (key[inKey] === STAR) star = { inText, inKey: ++inKey };
    else if (key[inKey] === ANY || key[inKey + escape] === text[inText]) {
      inText += 1;
      inKey += 1 + escape;
    } else if (star) [inText, inKey] = [++star.inText, star.inKey];
    else return false;
  }
  return key.subarray(inKey).every((octet) => octet === STAR);
}

const ENCODED_WORD = /=\?([\w-]+)(?:\*[\w-]+)?\?([bq])\?([^?]*)\?=(?:\s+(?==\?))?/gi;

/** RFC 2047. JMAP has no text form of address fields (RFC 8621 section 4.1.2.2). */
function decodeHeader(raw: string): string {
  const unfolded = raw.replace(/\r?\n/g, "").trim();
  return unfolded.replace(ENCODED_WORD, (word, charset: string, encoding: string, text: string) => {
    const fromHex = (_: string, hex: string) => String.fromCharCode(parseInt(hex, 16));
    try {
      const bytes = /b/i.test(encoding)
        ? atob(text)
        : text.replaceAll("_", " ").replace(/=([\da-f]{2})/gi, fromHex);
      return new TextDecoder(charset).decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
    } catch {
      return word;
    }
  });
}
