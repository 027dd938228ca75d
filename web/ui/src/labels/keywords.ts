// Names of labels as IMAP keywords, in Thunderbird's encoding: lower case, with `=xx` for other bytes of UTF-8.

/** The server's limit of 100 bytes, less room for a suffix that makes a keyword unique. */
const KEYWORD_BYTES_MAX = 96;
/** Keywords that programs set for themselves. */
const INTERNAL = /^(\$(?!label\d+$)|rsvp-|(no[nt]?)?junk(recorded)?$|(forwarded|redirected|old)$)/;

export const isLabel = (keyword: string): boolean => !INTERNAL.test(keyword);

export function keywordOf(name: string): string {
  let keyword = "";
  for (const character of name.normalize()) {
    const encoded = /[^!-~]|[=()[\]{}%*"\\<>;&]/.test(character)
      ? [...new TextEncoder().encode(character)]
          .map((byte) => `=${byte.toString(16).padStart(2, "0")}`)
          .join("")
      : character.toLowerCase();
    if (keyword.length + encoded.length > KEYWORD_BYTES_MAX) break;
    keyword += encoded;
  }
  return keyword;
}

export function nameOfKeyword(keyword: string): string {
  try {
    return decodeURIComponent(keyword.replaceAll("=", "%"));
  } catch {
    return keyword;
  }
}
