// The spam filter's state and the account's entries in it, by `/account/spam`.
export type List = "allowed" | "blocked";

/** How many more examples the filter needs, from all users together. */
export interface Lacking {
  spam: number;
  ham: number;
}

export const isLearning = ({ spam, ham }: Lacking): boolean => spam + ham > 0;

export interface SpamFilter extends Record<List, string[]> {
  enabled: boolean;
  /** The site's default; `MailboxRetention/get` has what applies to a folder. */
  junkRetentionSeconds?: number | null;
  /** Not while the filter is off, nor from a node of an earlier release. */
  lacking?: Lacking | null;
  /** Whether the user gets Junk digests, if the site sends any. */
  digest?: boolean | null;
}

export async function loadFilter(): Promise<SpamFilter> {
  const response = await fetch("/account/spam");
  // A node of an earlier release has no filter.
  if (response.status === 404) return { enabled: false, allowed: [], blocked: [] };
  if (!response.ok) throw new Error(`/account/spam: ${response.status}`);
  return response.json();
}
