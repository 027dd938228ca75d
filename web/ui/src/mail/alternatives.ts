// Messages whose HTML alternative is empty: their plain text is shown and quoted in its place.
import { jmap, type BodyPart, type Email } from "../jmap/client";
import type { FullEmail } from "./conversation.svelte";
import { isText } from "./parts";

type Bodies = Pick<Email, "textBody" | "htmlBody" | "bodyValues">;

/** The reader takes larger HTML for one with content, and does not load it a second time. */
const EMPTY_BYTES_MAX = 64_000;
const UNSEEN = /<!--[^]*?(?:-->|$)|<(style|script|title|xml)\b[^]*?(?:<\/\1\s*>|$)/gi;
const SPACE = /<[a-z!?/][^>]*(?:>|$)|&(?:nbsp|zwnj|#160|#xa0|#8203|#65279);|[\s\p{Cf}]/giu;

function isBlank(part: BodyPart, values: Email["bodyValues"]): boolean {
  const text = values[part.partId ?? ""];
  if (!text || text.isTruncated) return false;
  if (part.type !== "text/html") return text.value.trim() === "";
  const seen = text.value.replace(UNSEEN, "");
  return !/<img\b/i.test(seen) && seen.replace(SPACE, "") === "";
}

/** The texts of one alternative that the other does not have. */
export function onlyIn(parts: BodyPart[], others: BodyPart[]): BodyPart[] {
  const shared = new Set(others.map(({ partId }) => partId));
  return parts.filter((part) => isText(part) && !shared.has(part.partId));
}

/** The alternative that has nothing to read while the other one has. */
export function emptyAlternative({ textBody, htmlBody, bodyValues }: Bodies): "html" | "text" | null {
  const [text, html] = [onlyIn(textBody, htmlBody), onlyIn(htmlBody, textBody)];
  const isEmpty = (parts: BodyPart[]) => parts.every((part) => isBlank(part, bodyValues));
  if (text.length === 0 || html.length === 0 || isEmpty(text) === isEmpty(html)) return null;
  return isEmpty(html) ? "html" : "text";
}

/** For an Email that was read without its HTML. */
export async function isHtmlEmpty(email: Email & Pick<FullEmail, "offline">): Promise<boolean> {
  if (email.offline) return email.offline.isHtmlEmpty;
  const html = onlyIn(email.htmlBody, email.textBody);
  if (html.length === 0 || html.some(({ size }) => size > EMPTY_BYTES_MAX)) return false;
  const asked = {
    properties: ["bodyValues"],
    fetchHTMLBodyValues: true,
    maxBodyValueBytes: EMPTY_BYTES_MAX,
  };
  // Attached and unpacked messages have a blob id as their id.
  const read = email.id.startsWith(email.blobId)
    ? (
        await jmap.call<{ parsed: Record<string, Email> | null }>("Email/parse", {
          blobIds: [email.id],
          ...asked,
        })
      ).parsed?.[email.id]
    : (await jmap.call<{ list: Email[] }>("Email/get", { ids: [email.id], ...asked })).list[0];
  const bodyValues = { ...read?.bodyValues, ...email.bodyValues };
  return emptyAlternative({ ...email, bodyValues }) === "html";
}
