// Inline PGP in plain text (RFC 9580 sections 6.2 and 7).
import type { Email } from "../jmap/client";
import type { Protection } from "./content";

interface Armor {
  kind: Protection["kind"];
  text: string;
  isWhole: boolean;
}

/** Signed text comes without its frame, unless other text is around it: then the frame shows what is signed. */
export function readArmor(text: string): Armor | null {
  const lines = text.trim().split("\n");
  const find = (mark: string, after = -1) =>
    lines.findIndex((line, at) => at > after && line.trimEnd() === `-----${mark}-----`);
  const encrypted = find("BEGIN PGP MESSAGE");
  if (encrypted >= 0)
    return {
      kind: "encrypted",
      text,
      isWhole: encrypted === 0 && find("END PGP MESSAGE") === lines.length - 1,
    };
  const begin = find("BEGIN PGP SIGNED MESSAGE");
  const signature = find("BEGIN PGP SIGNATURE", begin);
  const end = find("END PGP SIGNATURE", signature);
  if (begin < 0 || signature < 0 || end < 0) return null;
  if (begin > 0 || end < lines.length - 1) return { kind: "signed", text, isWhole: false };
  const signed = lines.slice(1, signature).join("\n");
  return { kind: "signed", text: signed.replace(/^(Hash: .*\n)*\n/, "").replace(/^- /gm, ""), isWhole: true };
}

export function withoutArmor(email: Pick<Email, "textBody" | "htmlBody" | "attachments" | "bodyValues">) {
  const bodyValues = { ...email.bodyValues };
  const protection: Protection[] = [];
  const parts = new Set(
    [...email.textBody, ...email.htmlBody, ...email.attachments].map(({ partId }) => partId),
  );
  for (const { partId, type } of email.textBody) {
    const armor = type === "text/plain" && readArmor(bodyValues[partId ?? ""]?.value ?? "");
    if (!armor || !partId) continue;
    bodyValues[partId] = { ...bodyValues[partId], value: armor.text };
    const isWhole = armor.isWhole && parts.size === 1;
    protection.push({ kind: armor.kind, format: "OpenPGP", isWhole, controlPartId: null });
  }
  return { bodyValues, protection };
}
