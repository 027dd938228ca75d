// The user's addresses: those that `me` stands for in a search, and those that the server knows as the user's.
import { jmap, JmapError } from "../jmap/client";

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

let identities = $state.raw<string[]>([]);
let isRequested = false;
let aliases = $state.raw<string[]>([]);
let areAliasesRequested = false;

jmap.onChange((changed) => {
  if ("Identity" in changed) isRequested = areAliasesRequested = false;
});

/** The user's aliases in lower case, once they are loaded. Rows ask often, so a failure waits for a new connection. */
export function ownAliases(): string[] {
  if (!areAliasesRequested && jmap.session) {
    areAliasesRequested = true;
    jmap.own.call<Answer>("OwnAddress/get", {}).then(
      ({ list }) =>
        (aliases = list.filter(({ kind }) => kind === "alias").map(({ email }) => email.toLowerCase())),
      () => undefined,
    );
  }
  return aliases;
}

/** The account's address at once, so that a search does not wait; its identities and aliases when they are loaded. */
export function ownAddresses(): string[] {
  if (!isRequested) {
    isRequested = true;
    jmap.call<{ list: { email: string }[] }>("Identity/get", { ids: null }).then(
      ({ list }) => (identities = list.map(({ email }) => email)),
      () => (isRequested = false),
    );
  }
  const searched = jmap.isShared ? [] : ownAliases().slice(0, ALIASES_SEARCHED_MAX);
  const all = [jmap.session.accounts[jmap.account].name, ...identities, ...searched];
  return all.filter((address, index) => all.indexOf(address) === index);
}

/** Throws if the server cannot tell. A node of an earlier release knows only the account's address. */
export async function askOwn(candidates: string[]): Promise<Answer> {
  const args = { candidates: candidates.slice(0, CANDIDATES_MAX) };
  const first = await jmap.call<Answer>("OwnAddress/get", args).catch((error: unknown): Answer => {
    if (!(error instanceof JmapError && error.type === "unknownMethod")) throw error;
    return { list: [{ email: jmap.session.username, kind: "account", maySend: true }], permitted: [] };
  });
  if (candidates.length <= CANDIDATES_MAX) return first;
  const rest = await askOwn(candidates.slice(CANDIDATES_MAX));
  const more = rest.list.filter(({ email }) => !first.list.some((own) => own.email === email));
  return { list: [...first.list, ...more], permitted: [...first.permitted, ...rest.permitted] };
}

/** The user's addresses except masks, and those of `candidates` that are the user's. */
export const resolveOwn = async (candidates: string[]): Promise<OwnAddress[]> =>
  (await askOwn(candidates)).list;
