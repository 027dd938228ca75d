// The account itself, by the node's `/account` requests: password, second factor, passkeys, app passwords, sessions.
import { replacingCookie } from "../jmap/cookie";
import type { Offer } from "../passkeys/browser";
import { loadOffer, type Offer as SignOnOffer } from "../sign-on/flow";
import { t, type Key } from "../text";

export interface Session {
  id: string;
  agent: string;
  opened: string | null;
  used: string | null;
  current: boolean;
}

export interface AppPassword {
  id: string;
  name: string;
  created: string | null;
  used: string | null;
}

export interface Passkey {
  id: string;
  name: string;
  /** The host name that it is for. */
  site: string;
  created: string | null;
  used: string | null;
}

export interface Owner {
  name: string;
  secondFactor: boolean;
  sessions: Session[];
  appPasswords: AppPassword[];
  passkeys: Passkey[];
}

export interface NewSecret {
  secret: string;
  uri: string;
  /** A picture as data URI. */
  qr: string;
}

/** What a request returned, or why it failed. */
export type Answer<T> = { value: T; failure: null } | { value: null; failure: string };

const KNOWN = ["wrong", "wrong-code", "not-found", "limit", "disabled", "passkey", "over-quota"];

function failure(error: { error?: string; reason?: string } | null): string {
  if (error?.error === "sender") return t("filters.oneAddress");
  if (error?.error === "weak") return t("settings.weak", { reason: error.reason ?? "" });
  return t(`settings.error.${KNOWN.includes(error?.error ?? "") ? error!.error : "other"}` as Key);
}

export async function ask<T>(method: string, path: string, body?: object): Promise<Answer<T>> {
  const headers = { "Content-Type": "application/json" };
  const init = body ? { method, headers, body: JSON.stringify(body) } : { method };
  const response = await fetch(`/account${path}`, init).catch(() => null);
  if (!response || response.status >= 502) return { value: null, failure: t("settings.error.unreachable") };
  const value = response.status === 204 ? null : await response.json().catch(() => null);
  return response.ok ? { value: value as T, failure: null } : { value: null, failure: failure(value) };
}

/** The account as the node last showed it. It stays while it is read again, and so do open dialogs. */
export const owner: { account: Owner | null; signOn: SignOnOffer } = $state({
  account: null,
  signOn: { providers: [] },
});

export async function loadOwner(): Promise<void> {
  const [{ value, failure }, signOn] = await Promise.all([ask<Owner>("GET", ""), loadOffer()]);
  if (failure !== null) throw new Error(failure);
  owner.account = value;
  owner.signOn = signOn;
}

/** Carries out a change and shows the account again; returns what came back. */
async function change<T>(method: string, path: string, body?: object): Promise<Answer<T>> {
  const answer = await ask<T>(method, path, body);
  if (answer.failure === null) await loadOwner().catch(() => undefined);
  return answer;
}

export const setPassword = (password: string, next: string, revokeAppPasswords: boolean) =>
  replacingCookie(() => change<null>("POST", "/password", { password, new: next, revokeAppPasswords }));
export const addAppPassword = (password: string, name: string) =>
  change<{ id: string; password: string }>("POST", "/app-passwords", { password, name });
export const removeAppPassword = (id: string) =>
  change<null>("DELETE", `/app-passwords/${encodeURIComponent(id)}`);
export const endSession = (id: string) => change<null>("DELETE", `/sessions/${encodeURIComponent(id)}`);
export const newSecret = (password: string) => ask<NewSecret>("POST", "/second-factor", { password });
export const activateSecret = (code: string) =>
  change<{ recoveryCodes?: string[] } | null>("PUT", "/second-factor", { code });
export const removeSecondFactor = (password: string) =>
  change<null>("DELETE", "/second-factor", { password });
export const offerPasskey = (password: string) => ask<Offer>("POST", "/passkeys/offer", { password });
export const addPasskey = (passkey: object) => change<null>("POST", "/passkeys", passkey);
export const removePasskey = (id: string) => change<null>("DELETE", `/passkeys/${encodeURIComponent(id)}`);
