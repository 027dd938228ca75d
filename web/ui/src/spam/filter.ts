// The spam filter's state and the account's entries in it, by `/account/spam`.
export type List = "allowed" | "blocked";

export interface SpamFilter extends Record<List, string[]> {
  enabled: boolean;
  junkRetentionSeconds: number | null;
}

export async function loadFilter(): Promise<SpamFilter> {
  const response = await fetch("/account/spam");
  // A node of an earlier release has no filter.
  if (response.status === 404)
    return { enabled: false, junkRetentionSeconds: null, allowed: [], blocked: [] };
  if (!response.ok) throw new Error(`/account/spam: ${response.status}`);
  return response.json();
}
