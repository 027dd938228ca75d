// Masked addresses on the server: Fastmail's MaskedEmail.
import { jmap, type Id, type SetError, type SetResponse } from "../jmap/client";
import { reason, reasonOf } from "../settings/objects";
import { t } from "./text";

const CAPABILITY = "https://www.fastmail.com/dev/maskedemail";
/** The server takes 500 octets, and a character of a JavaScript string has up to three. */
export const NOTE_CHARACTERS_MAX = 160;

export type State = "pending" | "enabled" | "disabled" | "deleted";

export interface Mask {
  id: Id;
  email: string;
  state: State;
  description: string;
  forDomain: string;
  createdAt: string;
  lastMessageAt: string | null;
}

export interface Masks {
  /** The newest first. */
  list: Mask[];
  /** How many the user may have, apart from deleted ones. */
  limit: number;
}

export async function loadMasks(): Promise<Masks> {
  const { list, limit } = await jmap.call<Masks>("MaskedEmail/get", {}, [CAPABILITY]);
  return { list: [...list].sort((one, other) => other.createdAt.localeCompare(one.createdAt)), limit };
}

function explain({ type }: SetError): string {
  if (type === "overQuota") return t("masked.full");
  return type === "forbidden" ? t("masked.forbidden") : reason(type);
}

/** It is not repeated: if the answer is lost, the list shows whether the mask exists. */
export async function makeMask(description: string): Promise<{ email?: string; failure: string | null }> {
  try {
    const create = { mask: { state: "enabled", description } };
    const set = await jmap.call<SetResponse>("MaskedEmail/set", { create }, [CAPABILITY]);
    const error = set.notCreated?.mask;
    return error ? { failure: explain(error) } : { email: (set.created?.mask as Mask).email, failure: null };
  } catch (error) {
    return { failure: reasonOf(error) };
  }
}

/** Returns why it failed, or `null`. */
export async function changeMask(id: Id, patch: Partial<Mask>): Promise<string | null> {
  try {
    const args = { update: { [id]: patch } };
    const set = await jmap.call<SetResponse>("MaskedEmail/set", args, [CAPABILITY], { repeatable: true });
    const error = set.notUpdated?.[id];
    return error ? explain(error) : null;
  } catch (error) {
    return reasonOf(error);
  }
}
