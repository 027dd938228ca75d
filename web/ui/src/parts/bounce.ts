// Classifies why a message was not delivered, by its status (RFC 3463) and the server's words.

export interface Recipient {
  email: string;
  original: string;
  action: string;
  status: string;
  diagnostic: string;
}

export interface DeliveryReport {
  partId: string | null;
  recipients: Recipient[];
  isTruncated: boolean;
}

/** Codes with one meaning, without their class. */
const BY_CODE = [
  ["address", /^1\.[136]$/],
  ["domain", /^1\.2$/],
  ["sender", /^(1\.[78]|7\.(2[0-7]|509|515))$/],
  ["full", /^2\.2$/],
  ["size", /^(2\.3|3\.4)$/],
  ["loop", /^4\.(6|14)$/],
] as const;

/** Many servers send 5.0.0 or 5.7.1 for everything, and Exchange has its own meanings for 5.1.10 and 5.4.1. */
const BY_WORDS = [
  ["sender", /\b(spf|dkim|dmarc)\b|unauthenticated|sender (address rejected|verify)/],
  ["address", /(unknown|no such|invalid) (user|recipient|mailbox|e-?mail)|no mailbox|unrouteable address/],
  ["address", /(user|recipient|mailbox|account) ?(unknown|not ?found|does not exist)/],
  ["domain", /(host|domain|domain name) not found|no such domain|nxdomain|null ?mx|domain does not exist/],
  ["full", /(mailbox|inbox) (is )?full|over ?quota/],
  ["size", /too (large|big)|size (limit|exceeds)/],
  ["disabled", /(account|mailbox|user).{0,40}(disabled|inactive|suspended)/],
  ["content", /virus|malware|attachment/],
  ["spam", /spam|unsolicited|(block|black) ?list|blocked using|reputation/],
  ["network", /connection (refused|timed out)|no route to host|network is unreachable/],
  ["policy", /access denied/],
] as const;

const BY_GROUP = [
  ["disabled", /^5\.2\.1$/],
  ["domain", /^5\.(1\.10|4\.4)$/],
  ["network", /^4\.4\.[1-4]$/],
  ["content", /^5\.6\./],
  ["policy", /^5\.7\./],
] as const;

export function outcomeOf({ action }: Recipient) {
  if (action === "expanded") return "relayed";
  return (
    (["failed", "delayed", "delivered", "relayed"] as const).find((known) => known === action) ?? "other"
  );
}

/** `null` where only the server's own words can say it. */
export function reasonOf({ action, status, diagnostic }: Recipient) {
  if (action !== "failed" && action !== "delayed") return null;
  const quoted = /(?<![\d.])[45]\.\d\.\d{1,3}(?![\d.])/.exec(diagnostic)?.[0];
  const code = status && !status.endsWith(".0") ? status : (quoted ?? status);
  // An address or host such as spam.example.org is no reason.
  const words = diagnostic
    .toLowerCase()
    .split(" ")
    .filter((word) => !/@|\w\.\w/.test(word))
    .join(" ");
  const found =
    BY_CODE.find(([, pattern]) => pattern.test(code.slice(2))) ??
    BY_WORDS.find(([, pattern]) => pattern.test(words)) ??
    BY_GROUP.find(([, pattern]) => pattern.test(code));
  return found?.[0] ?? (action === "failed" && /^4|\.4\.7$/.test(code) ? "expired" : null);
}
