// Address lists as people type and paste them (RFC 5322 section 3.4, without groups and comments).

import type { Address } from "./types";

/** Something before and after one `@`, without spaces or brackets; the server checks the rest. */
const ADDRESS = /^(?:[^\s@<>(),;:"]+|"(?:[^\p{C}"\\]|\\[ -~])+")@[^\s@<>(),;:"]+$/u;
const NEEDS_QUOTES = /[()<>[\]:;@\\,."]/u;

export function isAddress(text: string): boolean {
  return ADDRESS.test(text) && text.length <= 254;
}

const DOT_ATOM = /^[^\s@<>()[\],;:"\\.]+(?:\.[^\s@<>()[\],;:"\\.]+)*$/u;

/** An address from the server, which reports local parts without quotes, as it is written in a field or an envelope. */
export function withQuotes(email: string): string {
  const at = email.lastIndexOf("@");
  const local = email.slice(0, at);
  return at < 1 || DOT_ATOM.test(local) ? email : `"${local.replace(/["\\]/gu, "\\$&")}"${email.slice(at)}`;
}

export function isSame(one: string, other: string): boolean {
  return one.toLowerCase() === other.toLowerCase();
}

/** `Ann <ann@example.org>`, with quotes around names that need them. */
export function formatAddress({ name, email }: Address): string {
  const shown = name?.trim();
  if (!shown) return email;
  const quoted = NEEDS_QUOTES.test(shown) ? `"${shown.replace(/["\\]/gu, "\\$&")}"` : shown;
  return `${quoted} <${email}>`;
}

/** Splits at commas, semicolons and line ends that are outside of quotes and angle brackets. */
function split(text: string): string[] {
  const parts: string[] = [];
  let part = "";
  let isQuoted = false;
  let isInBrackets = false;
  for (let at = 0; at < text.length; at += 1) {
    const character = text[at]!;
    if (isQuoted && character === "\\") {
      part += character + (text[(at += 1)] ?? "");
      continue;
    }
    if (character === '"') isQuoted = !isQuoted;
    else if (!isQuoted && character === "<") isInBrackets = true;
    else if (!isQuoted && character === ">") isInBrackets = false;
    if (!isQuoted && !isInBrackets && /[,;\r\n]/u.test(character)) {
      parts.push(part);
      part = "";
    } else part += character;
  }
  return [...parts, part].map((each) => each.trim()).filter(Boolean);
}

function parseOne(text: string): Address | null {
  const bracketed = /^(.*?)<\s*([^<>]*?)\s*>$/su.exec(text);
  const email = (bracketed ? bracketed[2]! : text).replace(/^mailto:/iu, "");
  if (!isAddress(email)) return null;
  const name = bracketed?.[1]!
    .trim()
    .replace(/^"(.*)"$/su, "$1")
    .replace(/\\(.)/gsu, "$1")
    .trim();
  return { name: name || null, email };
}

/** The addresses of a text, and the pieces that are none. */
export function parseAddresses(text: string): { addresses: Address[]; rest: string[] } {
  const addresses: Address[] = [];
  const rest: string[] = [];
  for (const part of split(text)) {
    const whole = parseOne(part);
    // A list of bare addresses may be separated by spaces.
    const words = whole ? [] : part.split(/\s+/u);
    if (whole) addresses.push(whole);
    else if (words.length > 1 && words.every(isAddress))
      words.forEach((email) => addresses.push({ name: null, email }));
    else rest.push(part);
  }
  return { addresses, rest };
}

/** Each address once, without those of `but`. */
export function unique(addresses: Address[], but: string[] = []): Address[] {
  const seen = new Set(but.map((email) => email.toLowerCase()));
  return addresses.filter(({ email }) => {
    const key = email.toLowerCase();
    return !seen.has(key) && Boolean(seen.add(key));
  });
}
