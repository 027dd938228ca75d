// The sender of a message: an identity, or another address of the user that borrows from one.
import { jmap, type Id } from "../jmap/client";
import { askOwn, type OwnAddress } from "../mail/ownAddresses.svelte";
import { isSame } from "./address";
import { candidatesOf, isAnyMask, type Me, type Original } from "./addressing";
import type { Content, Identity } from "./types";

export type Sender = Pick<Content, "identityId" | "from">;

const withoutDetail = (email: string) => email.replace(/\+[^@]*@/, "@");

/** Without an identity of its own, an address borrows that of the address before `+`, or the account's. */
export function senderFor(
  { email, kind }: Pick<OwnAddress, "email" | "kind">,
  identities: Identity[],
): Sender {
  const of = (address: string) => identities.find((each) => isSame(each.email, address));
  const isMasked = isAnyMask({ kind });
  const exact = of(email);
  if (exact && !isMasked) return { identityId: exact.id, from: null };
  const base = exact ?? of(withoutDetail(email)) ?? identities.find(({ mayDelete }) => !mayDelete);
  return { identityId: (base ?? identities[0]).id, from: { email, isMasked } };
}

/** What the message is written with. A mask borrows nothing but the id, which stays on the server. */
export function identityOf({ identityId, from }: Sender, identities: Identity[]): Identity {
  const base = identities.find(({ id }) => id === identityId) ?? identities[0];
  if (!from || isSame(base.email, from.email)) return base;
  const borrowed = { ...base, email: from.email, replyTo: null };
  return from.isMasked
    ? { ...borrowed, name: "", bcc: null, textSignature: "", htmlSignature: "" }
    : borrowed;
}

/** The sender for an address that was typed or saved; `null` if the user may not send from it. */
export async function senderNamed(email: string, identities: Identity[]): Promise<Sender | null> {
  const { list, permitted } = await askOwn([email]);
  const own = list.find((each) => isSame(each.email, email));
  if (own && (isAnyMask(own) || own.maySend)) return senderFor(own, identities);
  const isKnown = permitted.length > 0 || identities.some((each) => isSame(each.email, email));
  return isKnown ? senderFor({ email, kind: "granted" }, identities) : null;
}

/** Throws if the server cannot tell: guessing could answer a mask's mail from the real address. */
export async function meIn(originals: Original[], identities: Identity[]): Promise<Me> {
  return { own: (await askOwn([...new Set(originals.flatMap(candidatesOf))])).list, identities };
}

/** Email/get with what `addressing` reads besides. */
export async function getOriginals<T>(
  args: { ids: Id[]; properties: string[] },
  client: Pick<typeof jmap, "call"> = jmap,
): Promise<(T & Original)[]> {
  const addresses = [
    "from",
    "sender",
    "replyTo",
    "to",
    "cc",
    "bcc",
    "header:List-Post:asURLs",
    "deliveredTo",
  ];
  const properties = [...new Set([...args.properties, ...addresses])];
  return (await client.call<{ list: (T & Original)[] }>("Email/get", { ...args, properties })).list;
}
