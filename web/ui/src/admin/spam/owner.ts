// Whose list a typed text names: an account's, a domain's or, if it is empty, the cluster's.
export function ownerOf(text: string): { account?: string; domain?: string } {
  const name = text.trim().replace(/^@/, "");
  if (!name) return {};
  return name.includes("@") ? { account: name } : { domain: name };
}
