// Finds one domain through the search, which also matches longer names.
import { api, type Schema } from "../kit";

/** With A-labels, like the node's. */
const ascii = (name: string) =>
  URL.canParse(`https://${name}`) ? new URL(`https://${name}`).hostname : name;

export async function findDomain(name: string): Promise<{ domain?: Schema["DomainItem"] }> {
  const q = ascii(name);
  let cursor: string | undefined;
  do {
    const { items, next } = await api.get("/domains", { query: { q, cursor, limit: 1000 } });
    const domain = items.find((item) => ascii(item.name) === q);
    if (domain) return { domain };
    cursor = next ?? undefined;
  } while (cursor);
  return {};
}
