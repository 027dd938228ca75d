// Allowed and blocked senders, which the user sees as two lists. They are entries of the spam filter while that is on.
// A blocked address is also in the Sieve script, so it stays blocked when the filter is off.
import { ask } from "../settings/owner.svelte";
import { loadFilter, type List, type SpamFilter } from "../spam/filter";
import { t } from "../text";
import { readBlocked } from "./blocked";
import { foldAscii } from "./matching";
import { loadScript, saveBlocked, type StoredScript } from "./stored";

export interface Senders {
  script: StoredScript;
  filter: SpamFilter;
}

export async function loadSenders(): Promise<Senders> {
  const [script, filter] = await Promise.all([loadScript(), loadFilter()]);
  return { script, filter };
}

const blockedByScript = (script: StoredScript) => readBlocked(script.text).map(foldAscii);

export const blockedSenders = ({ script, filter }: Senders): string[] => [
  ...blockedByScript(script),
  ...(filter.enabled ? filter.blocked : []),
];

/** An administrator can allow an address that the script still blocks. */
export function allowedSenders({ script, filter }: Senders): string[] {
  const blocked = new Set(blockedByScript(script));
  return filter.allowed.filter((sender) => !blocked.has(sender));
}

export function listOf(senders: Senders, sender: string): List | null {
  if (blockedSenders(senders).includes(foldAscii(sender))) return "blocked";
  return senders.filter.allowed.includes(foldAscii(sender)) ? "allowed" : null;
}

/** Moves an address or a domain to a list, or off both. Returns why that failed, or `null`. */
export async function listSender({ script, filter }: Senders, name: string, list: List | null) {
  const sender = foldAscii(name);
  const belongsInScript = list === "blocked" && (sender.includes("@") || !filter.enabled);
  const hasEntry = [...filter.allowed, ...filter.blocked].includes(sender);
  const path = `/spam/senders/${encodeURIComponent(sender)}`;
  // The filter would take an author who writes as *@example.com for that whole domain.
  const isPattern = /^@|\*/.test(sender);
  if (isPattern && list === "allowed") return t("filters.oneAddress");
  if (hasEntry || (filter.enabled && !isPattern)) {
    const { failure } = await (list ? ask("PUT", path, { list }) : ask("DELETE", path));
    // The script alone blocks an address that the filter refuses, as when its lists are full.
    const isScriptEnough = !hasEntry && (belongsInScript || list === null);
    if (failure && !isScriptEnough) return failure;
  }
  if (!belongsInScript && !blockedByScript(script).includes(sender)) return null;
  const saved = await saveBlocked(script, sender, belongsInScript);
  return typeof saved === "string" ? saved : null;
}
