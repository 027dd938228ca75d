// Describes an administrator's access to the user's mail, and gives notice of a new one.
import { type Opening, unseen } from "../mail/openings";
import { go, route } from "../mail/route.svelte";
import { t } from "../text";
import { setPreferences } from "../ui/preferences.svelte";
import { showToast } from "../ui/toasts.svelte";

const KINDS = [
  ["account access ", "opened"],
  ["master login ", "opened"],
  ["import or export", "copied"],
  ["account password ", "password"],
  ["account password-link ", "link"],
  ["app-password add ", "appPassword"],
  ["account forward ", "forward"],
] as const;
let closeNotice: (() => void) | undefined;

export function describe({ action }: Opening): string {
  const kind = KINDS.find(([start]) => action.startsWith(start))?.[1];
  if (kind !== "forward") return kind ? t(`opening.${kind}`) : action;
  return `${t("opening.forward")} ${action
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
  const here = route();
  if (here.kind === "settings" && here.section === "security") return;
  const action = { label: t("opening.show"), run: () => go({ kind: "settings", section: "security" }) };
  closeNotice = showToast(t("opening.notice"), { key: "opening", seconds: 20, action });
}
