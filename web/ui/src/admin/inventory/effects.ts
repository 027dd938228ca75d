// Sorts the items of an inventory by what a change does to them.
import type { Schema } from "../kit";

type Item = Schema["InventoryItem"];
export type Change = "remove" | "disable" | "demote";

/** What needs a decision comes first, and the effects of a later release last. */
const ORDER = ["blocks", "works", "stays", "suspended", "ends", "leaves", "retained"];
const ON_DISABLING: Record<string, string | undefined> = {
  "api-token": "suspended",
  forwarding: "works",
  redirect: "suspended",
  "scheduled-mail": "suspended",
};

function effectOf(change: Change, { kind, on_removal }: Item): string | undefined {
  if (change === "remove") return on_removal;
  return change === "disable" || kind === "api-token" ? ON_DISABLING[kind] : undefined;
}

export function effects(change: Change, items: Item[]): [effect: string, texts: string[]][] {
  const groups = new Map<string, string[]>(ORDER.map((effect) => [effect, []]));
  for (const item of items) {
    const effect = effectOf(change, item);
    if (effect) groups.set(effect, [...(groups.get(effect) ?? []), item.text]);
  }
  return [...groups].filter(([, texts]) => texts.length > 0);
}
