// The caller's domains, for choices.
import { api } from "../kit";

/** The largest page. Further domains can be typed or searched for. */
const DOMAINS_MAX = 1000;

export async function domainNames(): Promise<string[]> {
  const { items } = await api.get("/domains", { query: { limit: DOMAINS_MAX } });
  return items
    .toSorted((one, other) => Number(!!one.alias_of) - Number(!!other.alias_of))
    .map(({ name }) => name);
}
