// Images in the text: how wide they leave, and the logos of signatures.
import { embeddedImage } from "./clipboard";
import { toFragment, toMessageHtml } from "./sanitize";

/** The width of a text whose editor is not on screen. */
const USUAL_WIDTH = 600;
/** Pixels of a logo's longer side: twice the most that is shown, for dense screens. */
const LOGO_PIXELS_MAX = 600;
/** Characters of a logo's `data:` URL. An identity has 256 KiB, which should hold a few. */
export const LOGO_CHARACTERS_MAX = 80_000;

/** Gives a photo the width at which `editor` shows it. Outlook ignores `max-width`. */
export function fitImage(image: HTMLImageElement, editor: HTMLElement): void {
  if (image.hasAttribute("width") || image.style.width) return;
  const shown = editor.clientWidth > 0 ? image.clientWidth : USUAL_WIDTH;
  if (shown === 0 || image.naturalWidth <= shown) return;
  image.width = shown;
  Object.assign(image.style, { maxWidth: "100%", height: "auto" });
}

/** The editor's handles resize by style, which Outlook ignores too. */
export function repeatWidths(text: HTMLElement): void {
  for (const image of text.querySelectorAll<HTMLImageElement>("img[data-cid]"))
    if (image.style.width.endsWith("px")) image.width = Math.round(parseFloat(image.style.width));
}

/** Replaces `data:` images, which many mail programs do not show, by `cid:` ones. The caller attaches the files. */
export function withoutDataImages(html: string): { html: string; files: Map<string, File> } {
  const [fragment, files] = [toFragment(html), new Map<string, File>()];
  for (const image of fragment.querySelectorAll("img")) {
    const file = image.dataset.cid || image.dataset.remote ? null : embeddedImage(image.src);
    if (!file) continue;
    image.dataset.cid = crypto.randomUUID();
    files.set(image.dataset.cid, file);
  }
  return { html: toMessageHtml(fragment), files };
}

/** A `data:` URL that fits into an identity, and the width to show it at. Throws if the file is no image. */
export async function logoOf(file: Blob): Promise<{ url: string; width: number }> {
  const bitmap = await createImageBitmap(file);
  const longer = Math.max(bitmap.width, bitmap.height);
  const width = Math.ceil(bitmap.width * Math.min(1, LOGO_PIXELS_MAX / 2 / longer));
  const canvas = document.createElement("canvas");
  for (let scale = Math.min(1, LOGO_PIXELS_MAX / longer); ; scale *= 0.8) {
    canvas.width = Math.ceil(bitmap.width * scale);
    canvas.height = Math.ceil(bitmap.height * scale);
    canvas.getContext("2d")!.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
    // JPEG would lose transparency.
    const url = canvas.toDataURL(file.type === "image/jpeg" ? file.type : "image/png");
    if (url.length <= LOGO_CHARACTERS_MAX) return { url, width };
  }
}
