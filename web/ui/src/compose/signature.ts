// Signatures below the text. Their delimiter is "-- " (RFC 3676 section 4.3).
import { toFragment, toMessageHtml } from "./sanitize";
import { htmlToText, textToHtml } from "./text";
import type { Identity } from "./types";

export const SIGNATURE_CLASS = "signature";

export function signatureText(identity: Identity | undefined): string {
  const text = identity?.textSignature.trimEnd() || htmlToText(toFragment(identity?.htmlSignature ?? ""));
  return text ? `-- \n${text}` : "";
}

export function signatureHtml(identity: Identity | undefined): string {
  const html = identity?.htmlSignature.trim()
    ? toMessageHtml(toFragment(identity.htmlSignature))
    : textToHtml(identity?.textSignature.trimEnd() ?? "");
  const isEmpty = !identity?.htmlSignature.trim() && !identity?.textSignature.trim();
  return isEmpty ? "" : `<div class="${SIGNATURE_CLASS}"><div>--&nbsp;</div>${html}</div>`;
}

/** A template's text for a message that has a signature of its own. */
export function withoutSignature(body: string, isRich: boolean): string {
  if (!isRich) return body.split(/^-- $/m)[0].trimEnd();
  const fragment = toFragment(body);
  fragment.querySelector(`.${SIGNATURE_CLASS}, .moz-signature`)?.remove();
  return toMessageHtml(fragment).replace(/<div><br><\/div>$/, "");
}

/** The body of a new message. */
export function emptyBody(identity: Identity | undefined, isRich: boolean, text = ""): string {
  if (!isRich) {
    const signature = signatureText(identity);
    return signature ? `${text}\n\n${signature}` : text;
  }
  const signature = signatureHtml(identity);
  return textToHtml(text) + (signature ? `<div><br></div>${signature}` : "");
}

/** Puts the signature of another identity in place of the present one, which the writer may have deleted. */
export function changeSignature(
  body: string,
  isRich: boolean,
  before: Identity | undefined,
  after: Identity,
): string {
  if (!isRich) {
    const [old, next] = [signatureText(before), signatureText(after)];
    if (old && body.trimEnd().endsWith(old)) return (body.trimEnd().slice(0, -old.length) + next).trimEnd();
    return old || !next ? body : `${body.trimEnd()}\n\n${next}`;
  }
  const fragment = toFragment(body);
  const old = fragment.querySelector(`.${SIGNATURE_CLASS}`);
  const next = toFragment(signatureHtml(after));
  if (old) old.replaceWith(next);
  else if (!signatureHtml(before) && next.childNodes.length > 0)
    fragment.append(...toFragment("<div><br></div>").childNodes, next);
  return toMessageHtml(fragment);
}
