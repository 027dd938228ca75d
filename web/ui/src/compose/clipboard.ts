// What other programs put on the clipboard: which of its forms is meant, and their HTML made fit for mail.
import { styledBody } from "./inlineStyles";
import { keepWhiteSpace, moveColorsToSpans, removeLightColors, replaceWordBullets } from "./pastedStyles";
import { toFragment } from "./sanitize";

/** "Copy image" gives a file and an `<img>`; a spreadsheet gives a table and a picture of it. */
export function meansFiles(data: DataTransfer): boolean {
  if (data.files.length === 0) return false;
  const html = data.getData("text/html");
  // File managers add the files' names as plain text.
  if (!html) return !(data.types.includes("text/rtf") && data.getData("text/plain").trim());
  const fragment = toFragment(html);
  return !fragment.textContent.trim() && !fragment.querySelector("td + td");
}

/** Word refers to temporary files, which a page cannot read. */
export const hasLocalImages = (html: string): boolean => /<img\b[^<>]*\bsrc=["']?file:/i.test(html);

/** Office programs keep borders, colours and fonts in a style sheet. */
export function pastedHtml(html: string, isOntoBackground: boolean): string {
  if (!/<(?:style|table|mark|font)\b|\sstyle=/i.test(html)) return html;
  const body = styledBody(html);
  // LibreOffice marks cells that have a note.
  body.querySelectorAll("a.comment-indicator").forEach((mark) => mark.remove());
  // It also writes 10 pt as "x-small", which browsers show at 7.5 pt.
  if (html.includes('content="LibreOffice'))
    for (const { style } of body.querySelectorAll<HTMLElement>("[style*=x-small]")) style.fontSize = "10pt";
  // Google Sheets relies on `table-layout` and `<col>`, which many mail programs drop.
  for (const { style } of body.querySelectorAll("table"))
    if (style.width === "0px") style.removeProperty("width");
  replaceWordBullets(body);
  moveColorsToSpans(body);
  if (!isOntoBackground) removeLightColors(body);
  keepWhiteSpace(body);
  return body.innerHTML;
}

/** The image in a `data:` URL, which many mail programs do not show; `null` for other URLs and broken ones. */
export function embeddedImage(url: string): File | null {
  const start = /^data:(image\/(\w+));base64,/i.exec(url);
  if (!start) return null;
  try {
    const bytes = Uint8Array.from(atob(url.slice(start[0].length)), (byte) => byte.charCodeAt(0));
    return new File([bytes], `image.${start[2]}`, { type: start[1] });
  } catch {
    return null;
  }
}
