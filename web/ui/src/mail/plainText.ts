// The links in plain text, as data for text nodes.

export interface TextPiece {
  text: string;
  /** Present when the text is a link. */
  href?: string;
}

/** Longer texts are shown without links: looking for them takes time. */
const LINKIFY_CHARACTERS_MAX = 500_000;
/** Punctuation of other scripts, behind which no space may follow. `web/src/message/text.rs` has the same rules. */
const MARKS =
  "«»،؛؟‘“”…\u3001-\u3004\u3008-\u301b\u301d-\u301f\uff01-\uff0f\uff1a-\uff20\uff3b-\uff40\uff5b-\uff64";
/** The sentence goes on without a space: Hiragana behind ASCII, or East Asian letters behind the end of a host. */
const PARTICLE = String.raw`[\u3041-\u309f](?<=[a-z\d].)`;
const BEHIND_HOST = String.raw`[\u3041-\ud7af](?<=(?://|www\.)[\w.-]+\.[a-z]+.)(?![^\s/.]{0,63}\.[a-z])`;
const IN_URL = String.raw`(?!${PARTICLE}|${BEHIND_HOST})[^\s<>"\u200b-\u200f\u202a-\u202e\u2066-\u2069${MARKS}]`;
const LINK = new RegExp(
  String.raw`\b(?:https?://|www\.)(?:${IN_URL}){2,2000}|[\w.+-]{1,64}@[\w-]{1,63}(?:\.[\w-]{1,63}){1,8}`,
  "giu",
);

export function links(text: string): TextPiece[] {
  if (text.length > LINKIFY_CHARACTERS_MAX) return [{ text }];
  const found: TextPiece[] = [];
  let end = 0;
  for (const match of text.matchAll(LINK)) {
    const link = withoutPunctuation(match[0]);
    const href = target(link);
    if (!href) continue;
    if (match.index > end) found.push({ text: text.slice(end, match.index) });
    found.push({ text: link, href });
    end = match.index + link.length;
  }
  if (end < text.length) found.push({ text: text.slice(end) });
  return found;
}

/** Punctuation after a link belongs to the sentence, and a bracket when it was opened before the link. */
function withoutPunctuation(link: string): string {
  let rest = link.replace(/[.,;:!?'*_]+$/u, "");
  while (/[)\]}]$/.test(rest) && count(rest, /[)\]}]/g) > count(rest, /[([{]/g)) {
    rest = rest.slice(0, -1).replace(/[.,;:!?'*_]+$/u, "");
  }
  return rest;
}

const count = (text: string, pattern: RegExp) => text.match(pattern)?.length ?? 0;

/** Only http, https and mailto; `URL` writes the host in ASCII, so that look-alike letters are seen in the status line. */
function target(link: string): string | null {
  if (!/^(https?:|www\.)/i.test(link)) return `mailto:${link}`;
  const url = URL.parse(/^www\./i.test(link) ? `https://${link}` : link);
  return url?.host ? url.href : null;
}
