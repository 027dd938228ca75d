// When administrators got access to the user's mail. What shows it is loaded only if there is something new.
import { preferences } from "../ui/preferences.svelte";

export interface Opening {
  id: string;
  time: string;
  actor: string;
  /** In the words of the command line. */
  action: string;
}

/** Newest first; `null` if the node does not answer. */
export async function loadOpenings(): Promise<Opening[] | null> {
  const reply = await fetch("/account/openings")
    .then((response) => response.json())
    .catch(() => null);
  return reply?.items ?? null;
}

/** A new password needs no notice: its owner cannot miss it. */
export function unseen(openings: Opening[] | null): string | undefined {
  const id = openings?.find(({ action }) => !action.startsWith("account password"))?.id;
  return id === preferences.seenOpening ? undefined : id;
}

export async function noticeOpening(): Promise<void> {
  if (unseen(await loadOpenings())) (await import("../settings/openings")).showNotice();
}
