// Describes an administrator's access to the user's mail, and gives notice of a new one.
import { type Opening, unseen } from "../mail/openings";
import { go, route } from "../mail/route.svelte";
import { openingTexts } from "../text/openings";
import { setPreferences } from "../ui/preferences.svelte";
import { showToast } from "../ui/toasts.svelte";

const KINDS = [
  ["account access ", "opened"],
  ["import or export", "copied"],
  ["account password ", "password"],
  ["account password-link ", "link"],
  ["app-password add ", "appPassword"],
  ["account forward ", "forward"],
] as const;
let closeNotice: (() => void) | undefined;

export function describe({ action }: Opening): string {
  const kind = KINDS.find(([start]) => action.startsWith(start))?.[1];
  if (kind !== "forward") return kind ? openingTexts()[kind] : action;
  return `${openingTexts().forward} ${action
    .split(" ")
    .slice(3)
    .filter((word) => word.includes("@"))
    .join(", ")}`;
}

export function markSeen(openings: Opening[]): void {
  const seenOpening = unseen(openings);
  closeNotice?.();
  if (seenOpening) void setPreferences({ seenOpening });
}

export function showNotice(): void {
  const [here, { notice, show }] = [route(), openingTexts()];
  if (here.kind === "settings" && here.section === "security") return;
  const action = { label: show, run: () => go({ kind: "settings", section: "security" }) };
  closeNotice = showToast(notice, { key: "opening", seconds: 20, action });
}
