// The values that undo an entry of the history.
import { without } from "../forms/input";
import type { Schema } from "../kit";

type Setting = Pick<Schema["SettingItem"], "name" | "is_list" | "cluster">;

/** `null` if the history lacks the old value. Later changes to other items of a list stay. */
export function reverted(
  changes: Schema["SettingChange"][],
  settings: Setting[],
): Record<string, string[]> | null {
  const values: Record<string, string[]> = {};
  for (const { name, removed, added } of changes) {
    const setting = settings.find((setting) => setting.name === name);
    const isAbridged = [...removed, ...added].some((item) => /^and \d+ more$/.test(item));
    if (!setting || isAbridged || removed.some((item) => item.includes("(secret)"))) return null;
    values[name] = setting.is_list ? [...new Set([...without(setting.cluster, added), ...removed])] : removed;
  }
  return values;
}
