// Writes records as a zone file (RFC 1035 section 5.1), like `mailnode dns`.
import type { Schema } from "../kit";

/** These belong to another zone or need a decision. */
const COMMENTED = ["PTR", "TLSA", "CAA"];

export function zoneFile(records: Schema["DnsRecordItem"][]): string {
  const lines = records.flatMap(({ name, kind, value, comment }) => {
    const mark = COMMENTED.includes(kind) || !value ? "; " : "";
    return [...(comment ? [`; ${comment}`] : []), `${mark}${name} IN ${kind} ${value}`.trimEnd()];
  });
  return `${lines.join("\n")}\n`;
}
