// How the user wants single messages shown, until the page is reloaded.
import Sun from "@lucide/svelte/icons/sun";
import Type from "@lucide/svelte/icons/type";
import { SvelteSet } from "svelte/reactivity";
import type { Email, Id } from "../jmap/client";
import { t } from "../text";
import type { MenuItem } from "../ui/Menu.svelte";
import { isDark } from "../ui/preferences.svelte";

/** Both hold the blob ids of messages. */
export const inOriginalColours = new SvelteSet<Id>();
export const inFixedWidth = new SvelteSet<Id>();

export function toggle<T>(set: Set<T>, item: T): void {
  if (!set.delete(item)) set.add(item);
}

/** For the menu of a message. */
export function lookItems({ blobId, htmlBody }: Email): MenuItem[] {
  if (!htmlBody.some(({ type }) => type === "text/html")) {
    const label = t(inFixedWidth.has(blobId) ? "reading.normalFont" : "reading.fixedFont");
    return [{ label, icon: Type, run: () => toggle(inFixedWidth, blobId) }];
  }
  const label = t(inOriginalColours.has(blobId) ? "reading.darkColours" : "reading.originalColours");
  return isDark() ? [{ label, icon: Sun, run: () => toggle(inOriginalColours, blobId) }] : [];
}
