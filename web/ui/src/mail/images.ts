// Mail whose remote images are shown without asking.
import { SvelteMap } from "svelte/reactivity";
import { t } from "../text";
import { preferences, setPreferences } from "../ui/preferences.svelte";
import type { FullEmail } from "./conversation.svelte";
import { mailboxes } from "./mailboxes.svelte";
import { readVerdict, type Verdict } from "./verdict";

/** About a third of the 16 kB that all preferences share. */
const SENDERS_MAX = 200;
const verdicts = new SvelteMap<string, Verdict["kind"]>();

/**
 * The sender's address, unless it is forged or its check has not ended. Reactive. Of several authors the check covers
 * only one, and the header of an attached message, which is in no folder, is its sender's claim.
 */
export function credibleSender(email: FullEmail): string | undefined {
  if (email.from?.length !== 1 || !email.mailboxIds || email.id === email.blobId) return undefined;
  const sender = email.from[0].email.toLowerCase();
  if (email["header:Authentication-Results:asRaw"] === null) return sender;
  if (!verdicts.has(email.blobId))
    readVerdict(email).then(
      (verdict) => verdicts.set(email.blobId, verdict?.kind ?? "open"),
      () => undefined,
    );
  const kind = verdicts.get(email.blobId);
  return kind === "verified" || kind === "open" ? sender : undefined;
}

const isJunk = ({ mailboxIds, keywords }: FullEmail) =>
  keywords.$junk ||
  keywords.$phishing ||
  Object.keys(mailboxIds).some((id) => mailboxes.get(id)?.role === "junk");

export function mayShowImages(email: FullEmail): boolean {
  const sender = email.offline ? undefined : credibleSender(email);
  if (sender === undefined) return false;
  if (preferences.imagesFrom.includes(sender)) return true;
  return preferences.verifiedImages && verdicts.get(email.blobId) === "verified" && !isJunk(email);
}

/** Returns why the sender is refused, or `null`. */
export async function setImagesAllowed(address: string, isAllowed: boolean): Promise<string | null> {
  const sender = address.toLowerCase();
  const others = preferences.imagesFrom.filter((each) => each !== sender);
  if (isAllowed && others.length >= SENDERS_MAX) return t("images.tooMany", { count: SENDERS_MAX });
  await setPreferences({ imagesFrom: isAllowed ? [...others, sender] : others });
  return null;
}
