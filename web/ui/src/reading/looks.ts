// How the user wants single messages shown, until the page is reloaded.
import Sun from "@lucide/svelte/icons/sun";
import Type from "@lucide/svelte/icons/type";
import { SvelteSet } from "svelte/reactivity";
import type { Email, Id } from "../jmap/client";
import { isContainer, isMessage } from "../mail/parts";
import { t } from "../text";
import type { MenuItem } from "../ui/Menu.svelte";
import { isDark } from "../ui/preferences.svelte";

/** Both hold the blob ids of messages. */
export const inOriginalColours = new SvelteSet<Id>();
export const inFixedWidth = new SvelteSet<Id>();

/** An attached message has no menu, and looks like the one around it. */
export const outerBlob = ({ blobId }: Email): Id => blobId.split("-")[0];

export function toggle<T>(set: Set<T>, item: T): void {
  if (!set.delete(item)) set.add(item);
}

/** For the menu of a message. */
export function lookItems({ blobId, htmlBody, attachments }: Email): MenuItem[] {
  const isHtml = htmlBody.some(({ type }) => type === "text/html");
  const hasInner = attachments.some((part) => isContainer(part) || isMessage(part));
  const items: MenuItem[] = [];
  if (!isHtml || hasInner) {
    const label = t(inFixedWidth.has(blobId) ? "reading.normalFont" : "reading.fixedFont");
    items.push({ label, icon: Type, run: () => toggle(inFixedWidth, blobId) });
  }
  if ((isHtml || hasInner) && isDark()) {
    const label = t(inOriginalColours.has(blobId) ? "reading.darkColours" : "reading.originalColours");
    items.push({ label, icon: Sun, run: () => toggle(inOriginalColours, blobId) });
  }
  return items;
}
