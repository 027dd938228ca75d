// Prefixes of replies and forwards, in the languages that mail programs write them in.

const REPLY = "re|aw|antw|sv|vs|odp|rif|r|res|返信";
const FORWARD = "fwd?|wg|tr|vb|doorst|rv|i|enc|転送";

const prefixes = (words: string) =>
  new RegExp(String.raw`^(?:\s*(?:${words})(?:\[\d+\]|\(\d+\))?\s*[:：])+`, "iu");

export const REPLY_PREFIXES = prefixes(REPLY);
export const FORWARD_PREFIXES = prefixes(FORWARD);
export const PREFIXES = prefixes(`${REPLY}|${FORWARD}`);
