// The account's active Sieve script (RFC 9661), which the settings show and change.
import { jmap, JmapError, type Id, type SetError, type SetResponse } from "../jmap/client";
import { fileSize, t } from "../text";
import { reason } from "../settings/objects";
import { showToast } from "../ui/toasts.svelte";
import { isBlockable, readBlocked, withBlocked } from "./blocked";
import { foldAscii } from "./matching";

const SIEVE = ["urn:ietf:params:jmap:sieve"];
/** The name of the script that the page makes. */
const NAME = "rules";

export interface StoredScript {
  /** `null`: there is none yet. */
  id: Id | null;
  text: string;
  isActive?: boolean;
  /** Of all scripts. One that another page or program has changed is not overwritten. */
  state: string;
  /** Why the script did not sort a message, unless it was changed since. */
  failure?: SieveFailure;
}

/** An extension of this server (docs/reference/sieve.md). */
export interface SieveFailure {
  id: Id;
  failedAt: string;
  line: number;
  description: string;
}

interface SieveScript {
  id: Id;
  name: string;
  blobId: Id;
  isActive: boolean;
}

/** The active script, else the one that the page has made. */
export async function loadScript(): Promise<StoredScript> {
  const [scripts, failures] = await jmap.batch(
    [
      ["SieveScript/get", { ids: null }, "0"],
      ["SieveFailure/get", { ids: null }, "1"],
    ],
    { using: SIEVE },
  );
  if (scripts![0] === "error") throw new JmapError(scripts![1].type, scripts![1].description);
  const { list, state } = scripts![1] as { list: SieveScript[]; state: string };
  const script = list.find(({ isActive }) => isActive) ?? list.find(({ name }) => name === NAME);
  if (!script) return { id: null, text: "", state };
  const response = await fetch(jmap.blobUrl(script.blobId, `${NAME}.sieve`, "application/sieve"));
  if (!response.ok) throw new JmapError("unreachable");
  // The script can be edited even if this call has failed.
  const known: SieveFailure[] = failures![1].list ?? [];
  const failure = known.find(({ id }) => id === script.id);
  return { id: script.id, text: await response.text(), isActive: script.isActive, state, failure };
}

/** Shows the first rule that fails for every message it matches. `warnings` is an extension of this server. */
async function showWarning(blobId: Id): Promise<void> {
  const call = jmap.call<{ warnings?: string[] }>("SieveScript/validate", { blobId }, SIEVE);
  // The script is stored even if this fails.
  const warning = (await call.catch(() => undefined))?.warnings?.[0];
  if (warning) showToast(warning, { kind: "error", seconds: 20, key: "sieve-warning" });
}

/** Stores and activates a script; returns it as it is stored now, or why it is not, one error in each line. */
export async function saveScript(
  script: StoredScript,
  text: string,
  warns = true,
): Promise<StoredScript | string> {
  const blob = new Blob([text], { type: "application/sieve" });
  const { maxSizeScript } = (jmap.session.accounts[jmap.ownAccount].accountCapabilities[SIEVE[0]] ?? {}) as {
    maxSizeScript?: number;
  };
  if (maxSizeScript && blob.size > maxSizeScript)
    return t("filters.tooLarge", { limit: fileSize(maxSizeScript) });
  try {
    const { blobId } = await jmap.upload(blob, () => undefined);
    const changes = script.id
      ? { update: { [script.id]: { blobId } }, onSuccessActivateScript: script.id }
      : { create: { script: { name: NAME, blobId } }, onSuccessActivateScript: "#script" };
    const args = { ifInState: script.state, ...changes };
    const set = await jmap.call<SetResponse>("SieveScript/set", args, SIEVE);
    const [error] = Object.values({ ...set.notCreated, ...set.notUpdated }) as SetError[];
    // The description names the limit.
    if (error?.description && ["tooLarge", "overQuota"].includes(error.type))
      return t("error.refused", { reason: error.description });
    if (error) return error.type === "invalidSieve" ? (error.description ?? "") : reason(error.type);
    if (warns) void showWarning(blobId);
    return { id: script.id ?? set.created!.script.id, text, isActive: true, state: set.newState };
  } catch (error) {
    const type = error instanceof JmapError ? error.type : "other";
    return type === "stateMismatch" ? t("filters.changedElsewhere") : reason(type);
  }
}

/** Blocks a sender or takes that back; the result is that of `saveScript`. */
export async function saveBlocked(script: StoredScript, address: string, isBlocked: boolean) {
  if (isBlocked && !isBlockable(address)) return t("filters.notBlockable");
  const sender = foldAscii(address);
  const others = readBlocked(script.text).filter((each) => foldAscii(each) !== sender);
  return saveScript(script, withBlocked(script.text, isBlocked ? [...others, sender] : others), false);
}
