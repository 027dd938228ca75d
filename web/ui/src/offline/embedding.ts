// Puts a message's own images into its sanitised HTML: requests of a sandboxed frame bypass the service worker.

/** For one message: logos and screenshots, but no photo album. */
const IMAGE_BYTES_MAX = 500_000;
const IMAGES_MAX = 20;
const SOURCE = / src="https:\/\/[\w.:[\]-]+(\/inline(?:\/[\w-][\w.~-]*){4})"/g;

/** Neither the replaced URL nor its replacement has a character that could change how the markup is parsed. */
export async function withEmbeddedImages(html: string, signal: AbortSignal) {
  const urls: (string | undefined)[] = [];
  let left = IMAGE_BYTES_MAX;
  let isComplete = true;
  for (const [, path] of [...html.matchAll(SOURCE)].slice(0, IMAGES_MAX)) {
    const image = await download(path, left, signal).catch(() => void (isComplete = false));
    left -= image?.bytes.length ?? 0;
    // The frame's script recognises the parts that it shows by their paths.
    urls.push(image && `data:${image.type};base64,${btoa(image.bytes)}#${path}`);
  }
  const embedded = html.replace(SOURCE, (source) => {
    const url = urls.shift();
    return url ? ` src="${url}"` : source;
  });
  return { html: embedded, isComplete };
}

/** Throws if another attempt may succeed. */
async function download(path: string, bytesMax: number, signal: AbortSignal) {
  // The HTTP cache would outlive the login.
  const response = await fetch(path, { cache: "no-store", priority: "low", signal });
  if (response.status === 429 || response.status >= 500) throw new Error(`HTTP ${response.status}`);
  const type = response.headers.get("content-type") ?? "";
  if (!response.ok || !response.body || !/^image\/[a-z]+$/.test(type)) return undefined;
  const reader = response.body.getReader();
  for (let bytes = ""; bytes.length <= bytesMax;) {
    const { done, value } = await reader.read();
    if (done) return { type, bytes };
    for (const byte of value) bytes += String.fromCharCode(byte);
  }
  await reader.cancel();
  return undefined;
}
