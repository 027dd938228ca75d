// Sends a mail file to the node window by window, to learn where its messages are and what state they have.
import { JmapError } from "../jmap/client";
import { request } from "../jmap/transport";

/** A Gmail label: a mailbox role, or a path. */
export type Label = string | { named: string };

export interface Finding {
  line: number;
  cause: string;
  severity: "note" | "leftOut" | "problem";
  /** Text from the file, or empty. */
  value: string;
}

/** `Entry` of protocols/base/src/mbox/entry.rs. */
export interface Entry {
  start: { offset: number; line: number };
  parts: { start: number; end: number }[];
  encoding: { dialect: string; size: number | null };
  date: number | null;
  keywords: string[];
  isDeleted: boolean;
  hasState: boolean;
  labels: Label[];
  isSkipped: boolean;
  findings: Finding[];
}

export interface Scanned {
  entries: Entry[];
  cursor: string;
  /** Of the next window; `null` at the end of the file. */
  offset: number | null;
}

/** The node always advances with so many bytes (its `WINDOW_BYTES`). */
const WINDOW_BYTES = 1 << 20;

export async function scan(
  file: File,
  cursor: string,
  offset: number,
  signal: AbortSignal,
): Promise<Scanned> {
  const query = new URLSearchParams({ size: String(file.size) });
  if (/\.eml$/i.test(file.name)) query.set("dialect", "eml");
  const body = new Blob([cursor, "\n", file.slice(offset, offset + WINDOW_BYTES)]);
  const init = { method: "POST", headers: { "Content-Type": "application/octet-stream" }, body };
  const response = await request(`/mbox/scan?${query.toString()}`, init, { repeatable: true, signal });
  if (!response.ok) throw new JmapError("serverFail");
  return (await response.json()) as Scanned;
}

/** Whether the file starts like a zip or gzip file. */
export async function isArchive(file: File): Promise<boolean> {
  const head = new Uint8Array(await file.slice(0, 3).arrayBuffer()).join();
  return ["80,75,3", "31,139,8"].includes(head);
}
