// Address lists as people type and paste them (RFC 5322 section 3.4), and as Outlook and spreadsheets copy them.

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

/** Splits at separators that are outside of quotes and brackets, and behind each `<address>`. */
function split(text: string): string[] {
  const tokens = text.match(/"(?:[^"\\\r\n]|\\.)*"|<[^<>\r\n]*>|\([^()@\r\n]*\)|[^]/gu) ?? [];
  const parts = [""];
  for (const token of tokens) {
    if (/^[,，、]$/u.test(token)) parts.push(",", "");
    else if (/^[;；\r\n]$/u.test(token)) parts.push(";", "");
    else parts[parts.length - 1] += token;
    if (/^<.*@/u.test(token)) parts.push("");
  }
  // A bare address before a name is a recipient of its own.
  const apart = (part: string) =>
    /^((?:[^\s"@<]+@[^\s<]+\s+)+)([^\s@<(][^@<]*<.*)$/u.exec(part.trim())?.slice(1) ?? [part];
  return parts
    .flatMap(apart)
    .map((each) => each.trim())
    .filter(Boolean);
}

/** Each has a name and an address. */
const FORMS = [
  /^(?<name>.*)<(?<email>[^<>]*)>$/su,
  /^(?<name>[^@]*)[[(](?<email>[^\s()[\]]+)[\])]$/u,
  /^(?<email>\S+)\s*\((?<name>[^()@]*)\)$/u,
  // Rows of a spreadsheet.
  /^(?<name>[^@]*)\t(?<email>[^\t]+)(?:\t[^@]*)?$/u,
  /^(?<email>[^\t]+)\t(?<name>[^@]*)$/u,
  /^(?<name>)(?<email>.*)$/u,
];
/** A longer piece does not fit a header line, and is not worth matching. */
const PIECE_CHARACTERS_MAX = 2_000;

const unquoted = (text: string): string =>
  text
    .trim()
    .replace(/^"(.*)"$/su, "$1")
    .replace(/^'(.*)'$/su, "$1");

function parseOne(text: string): Address | null {
  if (text.length > PIECE_CHARACTERS_MAX) return null;
  for (const form of FORMS) {
    const found = form.exec(text)?.groups;
    const email = unquoted(found?.email ?? "")
      .replace(/^mailto:/iu, "")
      .trim();
    if (!found || !isAddress(email)) continue;
    const name = unquoted(found.name).replace(/\\(.)/gsu, "$1").replace(/\s+/gu, " ").trim();
    return { name: name || null, email };
  }
  return null;
}

/** Removes field names, direction marks, and the links that Outlook puts behind addresses. */
const tidy = (text: string): string =>
  text
    .replace(/[\u200b\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/gu, "")
    .replace(/^(?:to|cc):/gimu, "")
    .replace(/(@[^\s<>@]+) ?<mailto:[^<>]*>/giu, "$1");

/** The addresses of a text, and the pieces that are none. */
export function parseAddresses(text: string): { addresses: Address[]; rest: string[] } {
  const addresses: Address[] = [];
  const rest: string[] = [];
  // Outlook writes "Stone, Bob <bob@example.org>" without quotes.
  const surnames: string[] = [];
  for (const part of [...split(tidy(text)), ";"].filter((each) => each !== ",")) {
    if (!/[@<;]/u.test(part)) {
      surnames.push(part);
      continue;
    }
    const whole = parseOne(part);
    if (whole?.name && !part.startsWith('"')) whole.name = [...surnames.splice(0), whole.name].join(", ");
    rest.push(...surnames.splice(0));
    // A list of bare addresses may be separated by spaces.
    const words = part.split(/\s+/u);
    if (whole) addresses.push(whole);
    else if (words.every(isAddress)) words.forEach((email) => addresses.push({ name: null, email }));
    else if (part !== ";") rest.push(part);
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
