// Single sign-on by the node's `/login/sso`. public/sign-on.js receives the provider's response.
import { t } from "../text";

export interface Provider {
  name: string;
  label: string;
}

export interface Offer {
  providers: Provider[];
  /** The provider of the account that is logged in. */
  own?: Provider | null;
  password?: "local" | "external" | "absent" | null;
}

export interface Outcome {
  error?: string;
  url?: string;
  /** Stands in for the present password. */
  ticket?: string;
}

const RETURN_KEY = "sign-on-return";
const RESPONSE_KEY = "sign-on-response";
const REASONS = [
  "expired",
  "refused",
  "provider-down",
  "unverified",
  "no-account",
  "other-user",
  "pop-up",
] as const;
const USER_REFUSALS = ["unverified", "no-account", "disabled"];
const LOGIN_REASONS = ["disabled", "code-needed", "wrong-code"] as const;

export function explain(error: string): string {
  const reason = REASONS.find((known) => known === error);
  return t(
    reason ? `signOn.${reason}` : `login.${LOGIN_REASONS.find((known) => known === error) ?? "unavailable"}`,
  );
}

/** No providers if the request fails. */
export async function loadOffer(): Promise<Offer> {
  const response = await fetch("/login/sso").catch(() => null);
  return { providers: [], ...(await response?.json().catch(() => null)) };
}

async function post(step: object): Promise<Outcome> {
  const headers = { "Content-Type": "application/json" };
  // Under the page's `no-referrer`, some browsers would send no `Origin`.
  const init: RequestInit = { method: "POST", headers, body: JSON.stringify(step), referrerPolicy: "origin" };
  return fetch("/login/sso", init)
    .then((response) => response.json())
    .catch(() => ({ error: "unavailable" }));
}

/** Leaves for the provider, unless there is an error. `lastError` is that of the previous attempt. */
export async function begin(provider: Provider, lastError = ""): Promise<Outcome> {
  const outcome = await post({ step: "begin", provider: provider.name });
  if (outcome.url) {
    sessionStorage.setItem(RETURN_KEY, location.href);
    const url = new URL(outcome.url);
    // The provider's session would bring back the refused user at once, with no way to choose another.
    if (USER_REFUSALS.includes(lastError) && !url.searchParams.has("prompt"))
      url.searchParams.set("prompt", "login");
    location.assign(url);
  }
  return outcome;
}

/** The query with which the browser has come back, once. */
export function takeResponse(): string | null {
  const query = sessionStorage.getItem(RESPONSE_KEY);
  sessionStorage.removeItem(RESPONSE_KEY);
  return query;
}

export function finish(query: string): Promise<Outcome> {
  return post({ ...Object.fromEntries(new URLSearchParams(query)), step: "finish" });
}

export function sendCode(code: string): Promise<Outcome> {
  return post({ step: "second-factor", code });
}

let channel: BroadcastChannel | undefined;

/** A fresh login in a second window, so that this one keeps its dialog. Never resolves if the user closes it. */
export async function reauthenticate(provider: Provider): Promise<Outcome> {
  // The window inherits this tab's storage, and must be opened before the first `await`.
  sessionStorage.removeItem(RETURN_KEY);
  const popup = window.open("", "_blank", "width=520,height=700");
  if (!popup) return { error: "pop-up" };
  const outcome = await post({ step: "begin", provider: provider.name, confirm: true });
  if (!outcome.url) return (popup.close(), outcome);
  const state = new URL(outcome.url).searchParams.get("state");
  const responses = (channel ??= new BroadcastChannel("sign-on"));
  popup.location.replace(outcome.url);
  return new Promise((resolve) => {
    responses.onmessage = ({ data }: MessageEvent<string>) => {
      if (new URLSearchParams(data).get("state") !== state) return;
      responses.postMessage("received");
      resolve(finish(data));
    };
  });
}
