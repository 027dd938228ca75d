// Carries what was typed over to a card that has changed since its form was opened. Lines are matched by their
// content, because the keys of a card that came as vCard are positions.
import type { Card } from "./card";
import { toForm, type AddressLine, type Form, type Line } from "./form";

const TEXTS = ["given", "surname", "company", "title", "day", "month", "year"] as const;

const content = (line: Line | AddressLine) =>
  JSON.stringify(
    Object.entries(line)
      .filter(([name]) => name !== "id" && name !== "place")
      .map(([name, text]) => [name, text.trim()])
      .sort(),
  );

/** A line that both sides have changed is kept in both versions. */
function mergeLines<L extends Line | AddressLine>(opened: L[], typed: L[], current: L[]): L[] {
  const unmatched = new Set(current);
  const matches = new Map<L, L>();
  for (const needsPlace of [true, false])
    for (const old of opened.filter((line) => !matches.has(line))) {
      const match = [...unmatched].find(
        (line) => content(line) === content(old) && (!needsPlace || line.place === old.place),
      );
      if (!match) continue;
      matches.set(old, match);
      unmatched.delete(match);
    }
  const merged = new Map(current.map((line) => [line.id, line]));
  const added = typed.filter(({ id }) => id === null);
  for (const old of opened) {
    const mine = typed.find(({ id }) => id === old.id);
    const theirs = matches.get(old);
    if (theirs && mine)
      merged.set(theirs.id, {
        ...mine,
        id: theirs.id,
        place: mine.place === old.place ? theirs.place : mine.place,
      });
    else if (theirs) merged.delete(theirs.id);
    else if (mine && (content(mine) !== content(old) || mine.place !== old.place))
      added.push({ ...mine, id: null });
  }
  // A repeated save finds its own lines.
  const known = new Set([...unmatched].map(content));
  return [...merged.values(), ...added.filter((line) => !known.has(content(line)))];
}

/** A note that both sides have changed gets both texts. */
function mergeNote(opened: string, typed: string, current: string): string {
  if (typed === opened) return current;
  if (current === opened) return typed;
  const mine = typed.trim();
  return current === mine || current.startsWith(`${mine}\n\n`) ? current : `${mine}\n\n${current}`.trim();
}

/** The form of `current` with the edits that `typed` has made to the form of `opened`. */
export function mergeForm(opened: Card, typed: Form, current: Card): Form {
  const before = toForm(opened);
  const form = toForm(current);
  for (const name of TEXTS) if (typed[name] !== before[name]) form[name] = typed[name];
  return {
    ...form,
    emails: mergeLines(before.emails, typed.emails, form.emails),
    phones: mergeLines(before.phones, typed.phones, form.phones),
    addresses: mergeLines(before.addresses, typed.addresses, form.addresses),
    note: mergeNote(before.note, typed.note, form.note),
  };
}
