// Opens PDF files with PDF.js, because phones show none inside a page. Scripts, forms and links in a file do nothing.
import { getDocument, PDFWorker, version, type PDFDocumentProxy } from "pdfjs-dist/legacy/build/pdf.mjs";
import type { TrustedTypes } from "../offline/register";

/** Written by `dev/pdfFiles.ts`. */
const FILES = `${location.origin}/a/pdf-${version}/`;
const WORKER = `${FILES}pdf.worker.min.mjs`;
/** A worker that a damaged file keeps busy does not answer. */
const CLOSE_MS_MAX = 2_000;

export function openPdf(url: string): { opened: Promise<PDFDocumentProxy>; close: () => void } {
  const { trustedTypes } = window as { trustedTypes?: TrustedTypes };
  const policy = trustedTypes?.createPolicy("pdf-worker", { createScriptURL: () => WORKER });
  const port = new Worker(policy?.createScriptURL("") ?? WORKER, { type: "module" });
  const task = getDocument({
    url,
    worker: PDFWorker.create({ port }),
    cMapUrl: FILES,
    standardFontDataUrl: FILES,
    wasmUrl: FILES,
    // The page's policy forbids WebAssembly.
    useWasm: false,
    // The node would decode the part from its start for each range.
    disableRange: true,
  });
  const failed = new Promise<never>((_, reject) => port.addEventListener("error", reject));
  const close = () => {
    const end = () => port.terminate();
    task.destroy().then(end, end);
    setTimeout(end, CLOSE_MS_MAX);
  };
  return { opened: Promise.race([task.promise, failed]), close };
}
