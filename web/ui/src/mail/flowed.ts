// Text with `format=flowed` (RFC 3676), whose lines the sender wrapped and the reader joins.
import type { BodyPart } from "../jmap/client";

/** JMAP reports the parameters of a part's type only in its header. */
export const PART_PROPERTIES = [
  ...["partId", "blobId", "size", "name", "type", "charset", "disposition", "cid", "location"],
  "header:Content-Type",
];

/** The text of a part with one line for each flowed paragraph. Other text is returned as it is. */
export function unflow(text: string, part: Pick<BodyPart, "header:Content-Type">): string {
  const type = part["header:Content-Type"] ?? "";
  if (!/;\s*format\s*=\s*"?flowed\b/i.test(type)) return text;
  const deletesSpace = /;\s*delsp\s*=\s*"?yes\b/i.test(type);
  const lines: string[] = [];
  /** The quote marks of a paragraph that continues. */
  let open: string | null = null;
  for (const line of text.split(/\r?\n/)) {
    const [prefix, marks] = /^(>*) ?/.exec(line)!;
    const content = line.slice(prefix.length);
    const isSignature = content === "-- ";
    const flows = content.endsWith(" ") && !isSignature;
    const piece = flows && deletesSpace ? content.slice(0, -1) : content;
    if (open === marks && !isSignature) lines[lines.length - 1] += piece;
    // A stuffed ">" keeps its space, or it would become a quote.
    else lines.push(marks || piece.startsWith(">") ? `${marks} ${piece}` : piece);
    open = flows ? marks : null;
  }
  return lines.join("\n");
}
