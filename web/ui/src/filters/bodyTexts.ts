// The texts that Sieve's `body :text` compares (RFC 5173): those of all text parts, also in attached messages.
import createPurifier from "dompurify";
import { jmap, type BodyPart, type Email, type Id } from "../jmap/client";

type Part = BodyPart & { subParts?: Part[] | null };
export type Body = Pick<Email, "id" | "bodyValues"> & { bodyStructure: Part };

/** The server's Sieve compares no more. */
const TEXT_BYTES_MAX = 4 * 1024 * 1024;
/** Each attached message costs a request. */
const DEPTH_MAX = 5;
const ARGUMENTS = {
  properties: ["bodyStructure", "bodyValues"],
  bodyProperties: ["partId", "blobId", "type", "subParts"],
  fetchAllBodyValues: true,
  maxBodyValueBytes: TEXT_BYTES_MAX,
};
const HIDDEN = /<!--[^]*?(?:-->|$)|<(script|style|template|textarea|title|xml)\b[^]*?(?:<\/\1\s*>|$)/gi;
const BLOCK_TAG = new RegExp(
  "</?(address|article|aside|blockquote|body|br|caption|center|d[dlt]|details|dir|div|fieldset|figcaption|figure|" +
    "footer|form|h[1-6r]|header|li|main|menu|nav|[ou]l|option|p|pre|section|table|tbody|t[dhr])\\b",
  "gi",
);
/** Without the composer's hooks. */
const purifier = createPurifier(window);

export async function readBodies(ids: Id[]): Promise<Body[]> {
  return (await jmap.call<{ list: Body[] }>("Email/get", { ids, ...ARGUMENTS })).list;
}

export async function textsOf({ bodyStructure, bodyValues }: Body, depth = 0): Promise<string[]> {
  const texts: string[] = [];
  for (const { type, partId, blobId } of leaves(bodyStructure)) {
    const text = bodyValues[partId ?? ""]?.value ?? "";
    if (type.startsWith("text/")) texts.push(type === "text/html" ? visibleText(text) : text);
    if (!/^message\/(rfc822|global)$/.test(type) || depth === DEPTH_MAX) continue;
    const args = { blobIds: [blobId], ...ARGUMENTS };
    const { parsed } = await jmap.call<{ parsed: Record<Id, Body> | null }>("Email/parse", args);
    for (const attached of Object.values(parsed ?? {})) texts.push(...(await textsOf(attached, depth + 1)));
  }
  return texts;
}

const leaves = (part: Part): Part[] => part.subParts?.flatMap(leaves) ?? [part];

/** As on the server: each tag of a block counts as a space. */
function visibleText(html: string): string {
  const options = { ALLOWED_TAGS: ["#text"], FORBID_CONTENTS: [], RETURN_DOM_FRAGMENT: true as const };
  return purifier.sanitize(html.replace(HIDDEN, "").replace(BLOCK_TAG, " <br"), options)?.textContent ?? "";
}
