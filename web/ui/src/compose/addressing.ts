// Decides From, To and Cc of a reply or forward. Pure: what the server knows about the addresses is an argument.
import type { Email } from "../jmap/client";
import type { OwnAddress } from "../mail/ownAddresses.svelte";
import { isSame, unique } from "./address";
import { parseMailto } from "./mailto";
import { reachable } from "./reply";
import type { Address, Identity, ReplyKind } from "./types";

export type Original = Partial<Pick<Email, "from" | "sender" | "replyTo" | "to" | "cc" | "bcc">> & {
  /** The envelope recipient; none for mail that was written here, or that an earlier release delivered. */
  deliveredTo?: string | null;
  "header:List-Post:asURLs"?: string[] | null;
};

export interface Me {
  /** With those of `candidatesOf` that are the user's. */
  own: OwnAddress[];
  /** The default sender first. */
  identities: Pick<Identity, "email" | "replyTo">[];
}

export interface Addressing {
  from: OwnAddress;
  to: Address[];
  cc: Address[];
}

type Role = "replyTo" | "author" | "sender" | "to" | "cc" | "list" | "listAuthor" | "addressed";
/** `mine`: the user wrote it. `form`: it has the user's address in From, but asks for replies to somebody else. */
type Situation = "mine" | "form" | "received";

/** To is the first role that has somebody; Cc is everybody else in its roles. */
const RECIPIENTS: Record<Situation, Record<ReplyKind, { to: Role[]; cc: Role[] }>> = {
  received: {
    reply: { to: ["replyTo", "author", "sender"], cc: [] },
    replyAll: { to: ["replyTo", "author", "sender", "addressed"], cc: ["listAuthor", "addressed"] },
    replyList: { to: ["list"], cc: [] },
    forward: { to: [], cc: [] },
  },
  form: {
    reply: { to: ["replyTo"], cc: [] },
    replyAll: { to: ["replyTo"], cc: ["addressed"] },
    replyList: { to: ["list"], cc: [] },
    forward: { to: [], cc: [] },
  },
  mine: {
    reply: { to: ["to"], cc: [] },
    replyAll: { to: ["to"], cc: ["cc"] },
    replyList: { to: ["list"], cc: [] },
    forward: { to: [], cc: [] },
  },
};

interface Facts {
  /** These three have only addresses of the user. */
  delivered: OwnAddress[];
  addressed: OwnAddress[];
  authors: OwnAddress[];
  isMine: boolean;
  hasIdentity: (address: OwnAddress) => boolean;
}

const isMasked = ({ kind }: OwnAddress) => kind === "masked";
export const isForeign = ({ kind }: OwnAddress) => kind === "foreignMask";
/** The user's or somebody else's. */
export const isAnyMask = ({ kind }: Pick<OwnAddress, "kind">) => kind === "masked" || kind === "foreignMask";
const isMain = ({ kind }: OwnAddress) => kind === "account";
/** Its mail reaches nobody else. */
const isPersonal = ({ kind }: OwnAddress) => kind !== "granted";

/** From is the first address that one of these yields. The envelope comes before the header, which the sender wrote. */
const SENDERS: ((facts: Facts) => OwnAddress[])[] = [
  ({ delivered, addressed, authors }) => [...delivered, ...addressed, ...authors].filter(isMasked),
  ({ delivered }) => delivered.filter((each) => !isMain(each)),
  ({ isMine, authors }) => (isMine ? authors : []),
  ({ delivered, addressed }) => (addressed.some(isMain) ? delivered : []),
  // Another server forwards that identity's mail to the main address.
  ({ addressed, hasIdentity }) => addressed.filter(hasIdentity),
  ({ delivered }) => delivered,
  ({ addressed }) => addressed.filter(isPersonal),
  ({ addressed }) => addressed,
];

const emails = (list: { email: string }[] | null | undefined) => (list ?? []).map(({ email }) => email);
const has = (list: { email: string }[], email: string) => list.some((each) => isSame(each.email, email));

/** The addresses about which the server must be asked. */
export function candidatesOf(email: Original): string[] {
  const delivered = email.deliveredTo ? [{ name: null, email: email.deliveredTo }] : [];
  const lists = [delivered, email.from, email.replyTo, email.to, email.cc, email.bcc];
  return emails(unique(lists.flatMap(reachable)));
}

/** An identity for an address that the server does not call the user's counts as a grant. */
function addressesOf({ own, identities }: Me): OwnAddress[] {
  const others = identities.filter(
    ({ email }) => !own.some((each) => !isForeign(each) && isSame(each.email, email)),
  );
  return [
    ...own.filter((each) => !isForeign(each)),
    ...others.map(({ email }): OwnAddress => ({ email, kind: "granted", maySend: true })),
  ];
}

function rolesOf(email: Original): Record<Role, Address[]> {
  const [replyTo, author, sender, to, cc] = [email.replyTo, email.from, email.sender, email.to, email.cc].map(
    reachable,
  );
  const post = email["header:List-Post:asURLs"]?.find((url) => /^mailto:/i.test(url));
  const list = reachable(parseMailto(post ?? "").to).slice(0, 1);
  // A list that sets Reply-To hides the author. Any other Reply-To is the author's own wish.
  const isMunged = replyTo.some((each) => has([...list, ...to, ...cc], each.email));
  return {
    replyTo,
    author,
    sender,
    to,
    cc,
    list,
    listAuthor: isMunged ? author : [],
    addressed: [...to, ...cc],
  };
}

/** Everybody to whom some kind of reply can go. */
export const participantsOf = (email: Original): Address[] => Object.values(rolesOf(email)).flat();

function situationOf(email: Original, roles: Record<Role, Address[]>, me: Me, all: OwnAddress[]): Situation {
  const isDelivered = Boolean(email.deliveredTo);
  // Others write from a granted address too, and programs from any that a catch-all takes.
  const writing = all.filter(({ kind }) => !isDelivered || (kind !== "granted" && kind !== "catchAll"));
  if (roles.author.length === 0 || !roles.author.every((each) => has(writing, each.email))) return "received";
  const usual = [...all, ...me.identities.flatMap(({ replyTo }) => replyTo ?? [])];
  const asksElsewhere = roles.replyTo.some((each) => !has(usual, each.email));
  return asksElsewhere && (isDelivered || roles.to.every((each) => has(all, each.email))) ? "form" : "mine";
}

/** Somebody else's mask through which a shared or copied message came or went. In the user's mail it is a correspondent. */
function foreignMaskOf(email: Original, me: Me, facts: Facts): OwnAddress | undefined {
  const isUsers = (email.deliveredTo ? facts.delivered : facts.authors).some(isPersonal);
  if (isUsers) return undefined;
  const first = email.deliveredTo ? [email.deliveredTo] : emails(email.from);
  const named = [...first, ...[email.to, email.cc, email.bcc].flatMap(emails)];
  return named.flatMap((one) => me.own.filter((each) => isForeign(each) && isSame(each.email, one)))[0];
}

export function addressing(email: Original, kind: ReplyKind, me: Me): Addressing {
  const [all, roles] = [addressesOf(me), rolesOf(email)];
  const situation = situationOf(email, roles, me, all);
  // A mask that cannot send stays the sender: a refusal is better than the real address.
  const usable = all.filter((each) => each.maySend || isMasked(each));
  const among = (list: string[]) => list.flatMap((one) => usable.filter((each) => isSame(each.email, one)));
  const facts: Facts = {
    delivered: among(email.deliveredTo ? [email.deliveredTo] : []),
    addressed: among(emails([...roles.addressed, ...reachable(email.bcc)])),
    authors: among(emails(roles.author)),
    isMine: situation === "mine",
    hasIdentity: (address) => has(me.identities, address.email),
  };
  const fallback = all.find((each) => isSame(each.email, me.identities[0].email))!;
  const from = foreignMaskOf(email, me, facts) ?? SENDERS.flatMap((rule) => rule(facts))[0] ?? fallback;

  const self = [from.email, ...emails(all.filter(isPersonal))];
  const rule = RECIPIENTS[situation][kind];
  const choices = rule.to.map((role) => roles[role]);
  // A note to oneself is answered to oneself.
  const note = situation === "mine" && rule.to.includes("to") ? [roles.to, roles.author] : [];
  const people = [...choices.map((list) => unique(list, self)), ...choices, ...note];
  const to = unique(people.find((list) => list.length > 0) ?? []);
  const copied = rule.cc.flatMap((role) => roles[role]);
  return { from, to, cc: unique(copied, [...self, ...emails(to)]) };
}

/** The original as the heading of a quote may show it when a mask answers: without the user's other addresses and name. */
export function behindMask<T extends Original>(email: T, mask: string, me: Me): T {
  const all = addressesOf(me);
  const hide = (list: Address[] | null | undefined) =>
    list && unique(list.map((each) => (has(all, each.email) ? { name: null, email: mask } : each)));
  return { ...email, from: hide(email.from), to: hide(email.to), cc: hide(email.cc) };
}
