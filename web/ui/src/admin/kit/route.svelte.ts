// The address after `#`: `/screen/more/parts?query`.

type Query = Record<string, string | null | undefined>;

function decode(part: string): string {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}

let hash = $state(location.hash);
const path = $derived(hash.slice(1).split("?")[0]);
const search = $derived(hash.slice(1 + path.length));
const parts = $derived(path.split("/").filter(Boolean).map(decode));
const query: Record<string, string> = $derived(Object.fromEntries(new URLSearchParams(search)));
addEventListener("hashchange", () => (hash = location.hash));

export const route = {
  get screen() {
    return parts[0] ?? "";
  },
  get parts() {
    return parts.slice(1);
  },
  get query() {
    return query;
  },
};

export function href(parts: string[], query: Query = {}): string {
  const given = Object.entries(query).filter((entry): entry is [string, string] => Boolean(entry[1]));
  const search = given.map((pair, at) => (at ? "&" : "?") + pair.map(encodeURIComponent).join("=")).join("");
  return `#/${parts.map(encodeURIComponent).join("/")}${search}`.replaceAll("%40", "@");
}

export function go(parts: string[], query: Query = {}): void {
  location.hash = href(parts, query);
}

/** Changes some values of the query, without an entry in the browser's history. */
export function setQuery(changed: Query): void {
  history.replaceState(null, "", href(parts, { ...query, ...changed }));
  hash = location.hash;
}
