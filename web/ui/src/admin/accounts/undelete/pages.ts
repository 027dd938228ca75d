// Restores or erases deleted items, of which one request handles one page.
import { api, showToast } from "../../kit";
import { t } from "./text";

export type Kind = "mail" | "events" | "contacts";

interface Selection {
  kind?: Kind;
  removed?: number;
  into?: string;
  since?: number;
  ids?: string[];
}

const isMail = ({ kind = "mail" }: Selection) => kind === "mail";

async function allPages(
  action: "restore" | "purge",
  address: string,
  selection: Selection,
  notes: string[] = [],
): Promise<number> {
  let total = 0;
  let skipped = 0;
  let cursor: string | undefined;
  for (;;) {
    const page = await api.post(`/accounts/{address}/deleted/${action}`, {
      path: { address },
      body: { ...selection, cursor },
    });
    // After a lost reply, the same page has what is left of it.
    if (!page) continue;
    total += page.count;
    for (const note of page.notes ?? []) if (!notes.includes(note)) notes.push(note);
    skipped += page.skipped ?? 0;
    if (!page.next) break;
    cursor = page.next;
  }
  if (skipped > 0 && !isMail(selection)) notes.push(t("skipped", { count: skipped }));
  return total;
}

/** Adds to `notes` what was left out or switched off. */
export async function restore(address: string, selection: Selection, notes?: string[]): Promise<void> {
  const count = await allPages("restore", address, selection, notes);
  showToast(t(isMail(selection) ? "restored" : "restoredOthers", { count }));
}

export const erase = (address: string, selection: Selection) => allPages("purge", address, selection);
