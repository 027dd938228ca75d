// Reads what was typed or pasted.

export const HOUR_SECONDS = 3600;
export const DAY_SECONDS = 24 * HOUR_SECONDS;

/** Attributes of a field whose text the browser must not correct or fill in. */
export const VERBATIM = { autocomplete: "off", autocapitalize: "none", spellcheck: false } as const;

/** A display name before `<address>`. Unless quoted it has no `@`, so it cannot swallow the address before it. */
const NAMED = /(?<=^|[\s,;])(?:"[^"\n]*"\s*|[^@<>;"\n]*)<([^<>\s]+@[^<>\s]+)>/g;

/** Distinct addresses or domains between spaces, commas or semicolons, also as mail programs copy them. */
export function addressesIn(text: string): string[] {
  return [...new Set(text.replace(NAMED, " $1 ").match(/(?:"(?:\\.|[^"\\\n])*"|[^\s,;])+/g))];
}

export function linesIn(text: string): string[] {
  return text
    .split("\n")
    .map((line) => line.trim())
    .filter(Boolean);
}

export const without = (items: string[], others: string[]) => items.filter((item) => !others.includes(item));
