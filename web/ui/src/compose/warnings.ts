// What is asked before sending: a forgotten attachment, and recipients that never got mail from here.

import type { Address } from "./types";

/** Words that announce an attachment, in the languages of the page. */
const ATTACHMENT = new RegExp(
  [
    String.raw`\b(?:attach(?:ed|ing|ment|ments)?|enclosed)\b`,
    String.raw`\b(?:see|find) (?:the )?(?:enclosure|file)\b`,
    String.raw`\b(?:im|den|dem|mein(?:en|em)?) anhang\b|\banh(?:ang|änge|ängen)\b`,
    String.raw`\bangehängt(?:e|en|er|es)?\b|\bbeigefügt(?:e|en|er|es)?\b|\bbeiliegend(?:e|en|er|es)?\b|\banbei\b`,
    String.raw`\bci-joint|\bpi[èe]ces? jointes?\b|\bfichiers? joints?\b|\bje (?:vous |te )?joins\b|\ben pj\b`,
    String.raw`\badjunt(?:[oa]s?|ad[oa]s?|amos)\b`,
    String.raw`\balleg(?:at[oaie]|o|hiamo)\b`,
    String.raw`\banex(?:[oa]s?|ad[oa]s?|ei|amos)\b`,
    String.raw`\bbij(?:lage[ns]?|gevoegde?|gaande?)\b`,
    "添付|別添",
  ].join("|"),
  "iu",
);

/** `text` is what the sender wrote, without quotes and signature. */
export function mentionsAttachment(subject: string, text: string): boolean {
  const own = text
    .split("\n")
    .filter((line) => !line.startsWith(">"))
    .join("\n");
  return ATTACHMENT.test(`${subject}\n${own}`);
}

/** Recipients whom `known` (addresses in lower case) does not have. Empty while nothing is known. */
export function firstTimeRecipients(recipients: Address[], known: ReadonlySet<string>): Address[] {
  if (known.size === 0) return [];
  return recipients.filter(({ email }) => !known.has(email.toLowerCase()));
}
