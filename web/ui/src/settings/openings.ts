// When administrators got access to the user's mail, and the notice of a new such access.
import { go, route } from "../mail/route.svelte";
import { openingTexts } from "../text/openings";
import { preferences, setPreferences } from "../ui/preferences.svelte";
import { showToast } from "../ui/toasts.svelte";

export interface Opening {
  id: string;
  time: string;
  actor: string;
  /** In the words of the command line. */
  action: string;
}

const KINDS = [
  ["account access ", "opened"],
  ["import or export", "copied"],
  ["account password ", "password"],
  ["account password-link ", "link"],
  ["app-password add ", "appPassword"],
  ["account forward ", "forward"],
] as const;
let closeNotice: (() => void) | undefined;

/** Newest first; `null` if the node does not answer. */
export async function loadOpenings(): Promise<Opening[] | null> {
  const reply = await fetch("/account/openings")
    .then((response) => response.json())
    .catch(() => null);
  return reply?.items ?? null;
}

export function describe({ action }: Opening): string {
  const kind = KINDS.find(([start]) => action.startsWith(start))?.[1];
  if (kind !== "forward") return kind ? openingTexts()[kind] : action;
  return `${openingTexts().forward} ${action
    .split(" ")
    .slice(3)
    .filter((word) => word.includes("@"))
    .join(", ")}`;
}

/** A new password needs no notice: its owner cannot miss it. */
function unseen(openings: Opening[] | null): string | undefined {
  const id = openings?.find(({ action }) => !action.startsWith("account password"))?.id;
  return id === preferences.seenOpening ? undefined : id;
}

export function markSeen(openings: Opening[]): void {
  const seenOpening = unseen(openings);
  closeNotice?.();
  if (seenOpening) void setPreferences({ seenOpening });
}

export async function noticeOpening(): Promise<void> {
  if (!unseen(await loadOpenings())) return;
  const [here, { notice, show }] = [route(), openingTexts()];
  if (here.kind === "settings" && here.section === "security") return;
  const action = { label: show, run: () => go({ kind: "settings", section: "security" }) };
  closeNotice = showToast(notice, { key: "opening", seconds: 20, action });
}
