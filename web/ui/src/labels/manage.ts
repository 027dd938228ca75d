// Creates, changes, applies and deletes labels.
import type { Id } from "../jmap/types";
import { act } from "../mail/actions";
import { applyEdit, findAll } from "../mail/apply";
import { mark } from "../mail/edits";
import { emails } from "../mail/emails.svelte";
import { renameInSearches } from "../mail/renaming";
import { isSameName } from "../mail/searchSyntax";
import { t } from "../text";
import { preferences, setPreferences } from "../ui/preferences.svelte";
import { isLabel, keywordOf } from "./keywords";
import { COLOURS, labels, labelsInUse, type Label } from "./labels.svelte";

/** Labels share the 16 kB of the preferences. */
const LABELS_MAX = 60;
export const NAME_CHARACTERS_MAX = 40;

const others = (keyword: string) => preferences.labels.filter((label) => label.keyword !== keyword);

/** A label with an unused keyword, in the colour that is used least. */
export function newLabel(name: string): Label {
  const start = keywordOf(name).replace(/^(\$|rsvp-)/, "_$1");
  const isFree = (keyword: string) =>
    isLabel(keyword) && labels().every((label) => label.keyword !== keyword);
  let keyword = start;
  for (let number = 1; !isFree(keyword); number++) keyword = `${start}_${number}`;
  const uses = COLOURS.map((colour) => labels().filter((label) => label.colour === colour).length);
  return { keyword, name, colour: COLOURS[uses.indexOf(Math.min(...uses))] };
}

/** Returns why the label cannot be saved, or `null`. */
export function saveLabel(label: Label): string | null {
  const isRival = ({ keyword, name }: Label) => keyword !== label.keyword && isSameName(name, label.name);
  if (!label.name) return t("name.empty");
  if (labelsInUse().some(isRival)) return t("name.taken", { name: label.name });
  if (others(label.keyword).length >= LABELS_MAX) return t("label.tooMany", { max: LABELS_MAX });
  const before = labels().find(({ keyword }) => keyword === label.keyword);
  if (before) renameInSearches("label", [[before.name, label.name]]);
  void setPreferences({ labels: [...others(label.keyword), label] });
  return null;
}

/** `rows`: ids of other rows than the selected ones. */
export function setLabel({ keyword, name }: Label, isSet: boolean, rows?: Id[]): Promise<void> {
  const { length } = preferences.labels;
  // The sidebar then lists it before any of its messages is loaded.
  if (isSet && others(keyword).length === length && length < LABELS_MAX)
    void setPreferences({ labels: [...preferences.labels, { keyword }] });
  const done = isSet ? "label.added" : "label.removed";
  return act({ edit: mark({ [keyword]: isSet }), done, values: { name }, isForAll: !isSet }, rows);
}

/** Removes the label from all messages, then forgets it. */
export async function deleteLabel({ keyword }: Label): Promise<void> {
  await applyEdit(await findAll({ hasKeyword: keyword }), mark({ [keyword]: false }));
  emails.keywords.delete(keyword);
  await setPreferences({ labels: others(keyword) });
}
