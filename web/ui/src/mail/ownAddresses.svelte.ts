// The user's addresses: those that `me` stands for in lists and searches, and those that may send.
import { jmap } from "../jmap/client";
import { afterPaint } from "../ui/afterPaint";

export interface OwnAddress {
  email: string;
  /** `foreignMask` is not the user's, but somebody else's masked address. */
  kind: "account" | "alias" | "subaddress" | "catchAll" | "granted" | "masked" | "foreignMask";
  maySend: boolean;
}

interface Answer {
  list: OwnAddress[];
  /** Candidates that are not the user's, but may be sent from. */
  permitted: string[];
}

/** The server's limit for one call. */
const CANDIDATES_MAX = 200;
/** Each is a condition of the search, and the server limits those. */
const ALIASES_SEARCHED_MAX = 20;

/** The server lists a mask only when asked about it. This is the shape of all (`model/src/directory/masks.rs`). */
const MASK = /([a-z]\d){6}@/;

/** In lower case, like the keys of `kinds`. */
let identities = $state.raw<string[]>([]);
let kinds = $state.raw(new Map<string, OwnAddress["kind"]>());
// eslint-disable-next-line svelte/prefer-svelte-reactivity -- rows add to it while they are drawn
const asked = new Set<string>();
const waiting: string[] = [];

// Rows ask often, so a failure waits for a new connection.
jmap.onChange((changed) => {
  if ("Identity" in changed || changed.Email === "") asked.clear();
});

/** Loads the user's addresses, and what `candidate` is. One request serves all rows, after they are painted. */
function ask(candidate = jmap.session?.username): void {
  if (!candidate || asked.has(candidate) || waiting.length >= CANDIDATES_MAX) return;
  asked.add(candidate);
  if (waiting.push(candidate) === 1)
    afterPaint()
      .then(load)
      .catch(() => undefined);
}

async function load(): Promise<void> {
  const responses = await jmap.batch([
    ["Identity/get", { ids: null }, "0"],
    ["OwnAddress/get", { candidates: waiting.splice(0) }, "1"],
  ]);
  const [named, own] = responses.map(([, { list = [] }]) =>
    (list as OwnAddress[]).map(({ email, kind }) => [email.toLowerCase(), kind] as const),
  );
  identities = named.map(([email]) => email);
  kinds = new Map([...[...kinds].filter(([, kind]) => kind === "masked"), ...own]);
}

/**
 * Why an address, with or without `+detail`, stands for the user alone, once that is loaded. Others write from a
 * granted address too, so its identity does not count.
 */
export function ownKind(address: string): OwnAddress["kind"] | "identity" | undefined {
  const written = address.toLowerCase();
  const plain = written.replace(/\+[^@]*@/, "@");
  ask(MASK.test(plain) ? plain : undefined);
  const kind =
    plain === jmap.session?.username.toLowerCase() ? "account" : (kinds.get(written) ?? kinds.get(plain));
  if (kind) return kind === "granted" || kind === "foreignMask" ? undefined : kind;
  return identities.includes(written) ? "identity" : undefined;
}

/** The account's address at once, so that a search does not wait; its identities and aliases when they are loaded. */
export function ownAddresses(): string[] {
  ask();
  const aliases = [...kinds.keys()].filter((email) => kinds.get(email) === "alias");
  const searched = jmap.isShared ? [] : aliases.slice(0, ALIASES_SEARCHED_MAX);
  const all = [jmap.session.accounts[jmap.account].name, ...identities, ...searched];
  return all.filter((address, place) => all.indexOf(address) === place);
}

/** Throws if the server cannot tell. */
export async function askOwn(candidates: string[]): Promise<Answer> {
  const args = { candidates: candidates.slice(0, CANDIDATES_MAX) };
  const first = await jmap.call<Answer>("OwnAddress/get", args);
  if (candidates.length <= CANDIDATES_MAX) return first;
  const rest = await askOwn(candidates.slice(CANDIDATES_MAX));
  const more = rest.list.filter(({ email }) => !first.list.some((own) => own.email === email));
  return { list: [...first.list, ...more], permitted: [...first.permitted, ...rest.permitted] };
}

/** The user's addresses except masks, and those of `candidates` that are the user's. */
export const resolveOwn = async (candidates: string[]): Promise<OwnAddress[]> =>
  (await askOwn(candidates)).list;
