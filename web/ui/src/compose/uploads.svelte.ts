// Files on their way to the server: progress, cancelling, and another try when a node is gone.
import { jmap, JmapError } from "../jmap/client";
import type { Attachment } from "./types";

export interface Upload {
  key: string;
  name: string;
  size: number;
  /** Bytes that have left. */
  sent: number;
  error: "tooLarge" | "failed" | null;
  /** No node answers; it goes on by itself. */
  isWaiting: boolean;
  stop: AbortController;
}

/** The server takes four at a time from an account (`maxConcurrentUpload`); one is left for other tabs. */
const AT_ONCE_MAX = 3;
const PAUSE_MS_MAX = 8_000;
let running = 0;
const queue: (() => void)[] = [];

async function turn(): Promise<void> {
  if (running >= AT_ONCE_MAX) await new Promise<void>((next) => queue.push(next));
  running += 1;
}

function done(): void {
  running -= 1;
  queue.shift()?.();
}

export function newUpload(key: string, file: File): Upload {
  const upload: Upload = $state({
    ...{ key, name: file.name, size: file.size, sent: 0, error: null, isWaiting: false },
    stop: new AbortController(),
  });
  return upload;
}

function sizeMax(): number {
  const mail = jmap.session.accounts[jmap.account]?.accountCapabilities["urn:ietf:params:jmap:mail"] as
    { maxSizeAttachmentsPerEmail?: number } | undefined;
  return mail?.maxSizeAttachmentsPerEmail ?? Infinity;
}

/** Uploads until it succeeds; `null` when it was cancelled or cannot succeed, which `upload.error` says. */
export async function run(upload: Upload, file: File, cid: string | null): Promise<Attachment | null> {
  if (file.size > sizeMax()) {
    upload.error = "tooLarge";
    return null;
  }
  await turn();
  try {
    const { blobId } = await repeat(upload, file);
    return { blobId, name: file.name, type: file.type || "application/octet-stream", size: file.size, cid };
  } catch (error) {
    if (upload.stop.signal.aborted) return null;
    upload.error = error instanceof JmapError && error.type === "tooLarge" ? "tooLarge" : "failed";
    return null;
  } finally {
    done();
  }
}

async function repeat(upload: Upload, file: File) {
  for (let attempt = 0; ; attempt += 1) {
    try {
      const progress = (sent: number) => Object.assign(upload, { sent, isWaiting: false });
      return await jmap.upload(file, progress, upload.stop.signal);
    } catch (error) {
      if (!(error instanceof JmapError) || error.type !== "unreachable") throw error;
      upload.isWaiting = true;
      await pause(Math.min(PAUSE_MS_MAX, 300 * 2 ** attempt), upload.stop.signal);
    }
  }
}

function pause(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, ms);
    signal.addEventListener("abort", () => {
      clearTimeout(timer);
      reject(signal.reason);
    });
  });
}
