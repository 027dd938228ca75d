// Reads the inventory of an account or a domain.
import { api, showToast } from "../kit";
import { t } from "./text";

/** They go by the address, so a new account can find them there. */
const BY_ADDRESS = [
  "alias",
  "list-member",
  "list-sender",
  "catch-all",
  "forward-target",
  "send-as-by-others",
  "route",
  "redirect-target",
];

export const inventoryOf = (name: string) =>
  name.includes("@")
    ? api.get("/accounts/{address}/inventory", { path: { address: name } })
    : api.get("/domains/{domain}/inventory", { path: { domain: name } });

/** Warns of what a new account has taken over. If that cannot be read, its inventory says so. */
export async function showEarlierReferences(address: string): Promise<void> {
  const items = (await inventoryOf(address).catch(() => null))?.items ?? [];
  const names = items.filter(({ kind }) => BY_ADDRESS.includes(kind)).map(({ text }) => text);
  if (names.length > 0)
    showToast(t("earlier", { address, names: names.join(", ") }), { kind: "error", seconds: 0 });
}
