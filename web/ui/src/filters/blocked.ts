// Blocked senders: a section of the active Sieve script, between its `require` commands and the rest. Adding and
// removing the section changes no other character, so it also works in a script that was written by hand.
import { quoted } from "./script";

const START = `
# Blocked senders, managed by the webmail page.
require ["fileinto", "mailbox", "special-use"];
if address :is "from" [
`;
const END = `
] {
    fileinto :specialuse "\\\\Junk" :create "Junk";
    stop;
}
`;
const STRING = String.raw`"(?:[^"\\]|\\[^])*"`;
const literal = (text: string) => text.replace(/[\\[\]{}.]/g, "\\$&").replaceAll("\n", "\\r?\\n");
const SECTION = new RegExp(`${literal(START)}((?:[\\s,]|${STRING})*)${literal(END)}`);
/** RFC 5228 section 8.1, as far as `require` needs it. The group is empty for comments. */
const TOKEN = new RegExp(String.raw`#.*|/\*[^]*?\*/|(${STRING}|\w+|\S)`, "g");

export function readBlocked(script: string): string[] {
  const strings = SECTION.exec(script)?.[1].match(new RegExp(STRING, "g")) ?? [];
  return strings.map((text) => text.slice(1, -1).replace(/\\([^])/g, "$1"));
}

/** The script with exactly these senders blocked. */
export function withBlocked(script: string, senders: string[]): string {
  const rest = script.replace(SECTION, "");
  if (senders.length === 0) return rest;
  const list = senders.map((sender) => `    ${quoted(sender)}`).join(",\n");
  const at = endOfRequires(rest);
  return rest.slice(0, at) + START + list + END + rest.slice(at);
}

function endOfRequires(script: string): number {
  let [end, isInRequire] = [0, false];
  for (const { 1: token, index } of script.matchAll(TOKEN)) {
    if (token === undefined) continue;
    if (!isInRequire && token.toLowerCase() !== "require") break;
    isInRequire = token !== ";";
    if (!isInRequire) end = index + 1;
  }
  return end;
}

/** A script that uses variables would expand `${…}`, and so block somebody else. */
export const isBlockable = (address: string) =>
  /^[^\p{Cc}]+@[^\s@]+$/u.test(address) && !address.includes("${");
