// Searches that the sidebar lists by name. They are kept in the preferences.
import { t } from "../text";
import { preferences, setPreferences, type Preferences } from "../ui/preferences.svelte";
import { showToast } from "../ui/toasts.svelte";

export type SavedSearch = Preferences["searches"][number];

/** Saved searches share the 16 kB of the preferences. */
const SEARCHES_MAX = 30;

const without = (name: string) => preferences.searches.filter((search) => search.name !== name);

/** Adds a search, or replaces the one named `replaced`. Returns why it cannot be saved, or `null`. */
export function saveSearch(search: SavedSearch, replaced: string): string | null {
  const others = without(replaced);
  if (!search.name) return t("name.empty");
  if (others.some(({ name }) => name === search.name)) return t("name.taken", { name: search.name });
  if (others.length >= SEARCHES_MAX) return t("saved.tooMany", { max: SEARCHES_MAX });
  void setPreferences({
    searches: [...others, search].sort((one, other) => one.name.localeCompare(other.name)),
  });
  return null;
}

export function deleteSearch({ name, text }: SavedSearch): void {
  void setPreferences({ searches: without(name) });
  const action = { label: t("ui.undo"), run: () => saveSearch({ name, text }, name) };
  showToast(t("saved.deleted", { name }), { key: "action", action });
}
