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
  junkRetentionSeconds: number | null;
  /** Not while the filter is off. */
  lacking: Lacking | null;
  /** Whether the user gets Junk digests, if the site sends any. */
  digest: boolean | null;
}

export async function loadFilter(): Promise<SpamFilter> {
  const response = await fetch("/account/spam");
  if (!response.ok) throw new Error(`/account/spam: ${response.status}`);
  return response.json();
}
