// vCard files: sent to the node in parts, so that their size has no bound; and downloaded.
import { JmapError, type Id } from "../jmap/client";
import { request } from "../jmap/transport";

/** Bytes of a part; the node takes twice as much. */
const PART_BYTES = 4_000_000;
const END = [..."END:VCARD"].map((letter) => letter.charCodeAt(0));

export interface Report {
  cards: number;
  created: number;
  known: number;
  failed: { card: number; name: string; error: string }[];
  /** Imported without some properties. */
  incomplete: { card: number; name: string; dropped: string[] }[];
  /** Columns of a CSV file that went into the notes. */
  notedColumns: string[];
  charsetGuessed: number;
}

export const NOTHING: Report = {
  cards: 0,
  created: 0,
  known: 0,
  failed: [],
  incomplete: [],
  notedColumns: [],
  charsetGuessed: 0,
};

/** Cuts a file behind cards, so that each part has `size` bytes at most if its cards allow it. */
export function cut(file: Uint8Array, size = PART_BYTES): Uint8Array[] {
  const parts: Uint8Array[] = [];
  let start = 0;
  while (file.length - start > size) {
    const end = lastEnd(file, start, start + size) ?? file.length;
    parts.push(file.subarray(start, end));
    start = end;
  }
  return [...parts, file.subarray(start)].filter((part) => part.length > 0);
}

/** Where the last card ends that is whole before `to`; the next one's end when none is. */
function lastEnd(file: Uint8Array, from: number, to: number): number | undefined {
  const isEnd = (at: number) =>
    [10, 13].includes(file[at - 1]) &&
    END.every((letter, index) => (file[at + index] & 0xdf) === (letter & 0xdf));
  for (let at = to - END.length; at > from; at--) if (isEnd(at)) return at + END.length;
  for (let at = to - END.length + 1; at < file.length; at++) if (isEnd(at)) return at + END.length;
  return undefined;
}

export function add(one: Report, other: Report): Report {
  const renumber = <T extends { card: number }>(item: T) => ({ ...item, card: item.card + one.cards });
  return {
    cards: one.cards + other.cards,
    created: one.created + other.created,
    known: one.known + other.known,
    failed: [...one.failed, ...other.failed.map(renumber)],
    incomplete: [...one.incomplete, ...other.incomplete.map(renumber)],
    notedColumns: [...one.notedColumns, ...other.notedColumns],
    charsetGuessed: one.charsetGuessed + other.charsetGuessed,
  };
}

/** Imports a file into a book. `progress` gets the share that is done, from 0 to 1. Throws when the rest could not be sent. */
export async function importFile(file: Blob, bookId: Id, progress: (share: number) => void): Promise<Report> {
  let report = NOTHING;
  let sent = 0;
  for (const part of cut(new Uint8Array(await file.arrayBuffer()))) {
    const init = { method: "POST", headers: { "Content-Type": "text/vcard" }, body: part as BodyInit };
    // A card that was imported before changes nothing.
    const response = await request(`/contacts.vcf?book=${encodeURIComponent(bookId)}`, init, {
      repeatable: true,
    });
    if (!response.ok) throw new JmapError(response.status === 413 ? "tooLarge" : "other");
    report = add(report, { ...NOTHING, ...(await response.json()) });
    progress((sent += part.length) / file.size);
  }
  return report;
}

/** One book or all. Version 3.0 is read by all programs, 4.0 loses nothing. */
export function download(version: "3.0" | "4.0", bookId?: Id): void {
  const link = document.createElement("a");
  link.href = `/contacts.vcf?${new URLSearchParams({ version, ...(bookId && { book: bookId }) })}`;
  link.download = "contacts.vcf";
  link.click();
}
