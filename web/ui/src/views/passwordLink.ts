// The requests of the page on which a user chooses a password.
const WEAK = ["short", "common", "name", "sequence", "unusable"] as const;

export type Failure = (typeof WEAK)[number] | "invalid" | "unavailable";

/** The token in `#/password/TOKEN`, without the punctuation of a sentence around the link; `null` on other pages. */
export const linkToken = (hash: string) => /^#\/password\/([a-z0-9]*)/i.exec(hash)?.[1] ?? null;

async function ask(action: string, form: object): Promise<{ name?: string; failure?: Failure }> {
  const init = {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(form),
  };
  const response = await fetch(`/password-link/${action}`, init).catch(() => null);
  const answer = (await response?.json().catch(() => null)) as { name?: string; error?: string } | null;
  if (response?.ok) return { name: answer?.name };
  if (response?.status === 413) return { failure: "unusable" };
  return { failure: [...WEAK, "invalid" as const].find((known) => known === answer?.error) ?? "unavailable" };
}

/** Returns the account's address; does not use the link up. */
export const checkLink = (token: string) => ask("check", { token });
export const redeemLink = (token: string, password: string) => ask("redeem", { token, password });
