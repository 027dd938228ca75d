// Imports mail files into a folder, message after message, so that a file has no bound and a cut connection costs little.
import { jmap, JmapError, type Id, type SetError, type SetResponse } from "../jmap/client";
import { request } from "../jmap/transport";
import { mailboxes } from "../mail/mailboxes.svelte";
import { holdSync } from "../mail/sync.svelte";
import { folderOf, labelName } from "./labelFolders";
import { isArchive, scan, type Entry, type Finding, type Scanned } from "./scan";

export type Listed = Finding & { file: string };

export interface Report {
  imported: number;
  /** They were in their folders already. */
  known: number;
  /** How many there are of each severity, and the first ones. */
  findings: Record<Finding["severity"], { count: number; first: Listed[] }>;
}

interface Item {
  entry: Entry;
  folders: Id[];
}

/** An Email's id, or why there is none. */
type Outcome = { id: Id } | (SetError & { existingId?: Id });

/** Messages after which the progress is kept. */
const BATCH_MESSAGES = 50;
/** The server takes four messages at a time from an account; one is left for the composer. */
const AT_ONCE = 3;
const BUSY_PAUSE_MS = 500;
/** The server takes no larger message. */
const BYTES_MAX = 80 << 20;
const LISTED_MAX = 100;
/** Some notes apply to every message. */
const NOTES_PER_CAUSE_MAX = 5;

const sizeOf = ({ parts }: Entry) => parts.reduce((sum, { start, end }) => sum + end - start, 0);
const setOf = (names: string[]) => Object.fromEntries(names.map((name) => [name, true]));
const unscanned = (): Scanned => ({ entries: [], cursor: "", offset: 0 });
const none = () => ({ count: 0, first: [] });
const problem = (line: number, cause: string, value = ""): Finding => ({
  line,
  cause,
  severity: "problem",
  value,
});

export class MailImport {
  readonly report: Report = {
    imported: 0,
    known: 0,
    findings: { problem: none(), leftOut: none(), note: none() },
  };
  #files: File[];
  #mailbox: Id;
  #signal: AbortSignal;
  /** The file that is being read, and the bytes of those before it. */
  #at = { file: 0, bytes: 0, hasState: false };
  /** Its messages that are found and not imported yet: another run goes on there. */
  #scanned = unscanned();

  constructor(files: File[], mailbox: Id, signal: AbortSignal) {
    this.#files = files;
    this.#mailbox = mailbox;
    this.#signal = signal;
  }

  /** Imports what is left. `progress` gets the share that is done, from 0 to 1. Throws when a connection is cut for long. */
  async run(progress: (share: number) => void): Promise<void> {
    const total = this.#files.reduce((sum, file) => sum + file.size, 0) || 1;
    for (let file; (file = this.#files[this.#at.file]);) {
      if (await isArchive(file)) this.#list(file, problem(1, "archive"));
      else await this.#importFile(file, (read) => progress((this.#at.bytes + read) / total));
      this.#at = { file: this.#at.file + 1, bytes: this.#at.bytes + file.size, hasState: false };
      this.#scanned = unscanned();
    }
  }

  async #importFile(file: File, progress: (read: number) => void): Promise<void> {
    for (;;) {
      const { entries, cursor, offset } = this.#scanned;
      while (entries.length > 0) {
        const batch = entries.slice(0, BATCH_MESSAGES);
        // The lists are read again after some messages, not after each.
        await holdSync(this.#send(file, batch));
        entries.splice(0, batch.length);
        const last = batch[batch.length - 1];
        progress(last.start.offset + sizeOf(last));
      }
      if (offset === null) return;
      this.#scanned = await scan(file, cursor, offset, this.#signal);
      for (const entry of this.#scanned.entries) {
        this.#at.hasState ||= entry.hasState;
        // Files that know nothing of reading have old mail; in others, new mail is what has no such field yet.
        if (!this.#at.hasState) entry.keywords.push("$seen");
      }
    }
  }

  #list(file: File, finding: Finding): void {
    const list = this.report.findings[finding.severity];
    const alike = list.first.filter(({ cause, severity }) => severity === "note" && cause === finding.cause);
    list.count += 1;
    if (list.first.length < LISTED_MAX && alike.length < NOTES_PER_CAUSE_MAX)
      list.first.push({ ...finding, file: file.name });
  }

  async #send(file: File, batch: Entry[]): Promise<void> {
    const findings = batch.flatMap((entry) => entry.findings);
    const left: Item[] = [];
    for (const entry of batch.filter(({ isSkipped }) => !isSkipped)) {
      // JMAP does not show messages that have IMAP's flag.
      if (entry.isDeleted) findings.push({ ...problem(entry.start.line, "deleted"), severity: "leftOut" });
      else if (sizeOf(entry) > BYTES_MAX) findings.push(problem(entry.start.line, "tooLarge"));
      else left.push({ entry, folders: await this.#folders(entry, findings) });
    }
    const existing: [Id, Item][] = [];
    const work = async () => {
      for (let next; (next = left.shift());) {
        const outcome = await this.#import(file, next);
        if ("id" in outcome) this.report.imported += 1;
        else if (outcome.existingId) existing.push([outcome.existingId, next]);
        else if (outcome.type === "overQuota") throw new JmapError("overQuota");
        else if (outcome.type === "tooLarge") findings.push(problem(next.entry.start.line, "tooLarge"));
        else findings.push(problem(next.entry.start.line, "refused", outcome.type));
      }
    };
    await Promise.all(Array.from({ length: AT_ONCE }, work));
    if (existing.length > 0) await this.#place(existing, findings);
    for (const finding of findings.sort((one, other) => one.line - other.line)) this.#list(file, finding);
  }

  async #folders({ labels, start }: Entry, findings: Finding[]): Promise<Id[]> {
    const folders: Id[] = [];
    for (const label of labels) {
      this.#signal.throwIfAborted();
      const folder = await folderOf(label, this.#mailbox);
      if (folder) folders.push(folder);
      else findings.push(problem(start.line, "folder", labelName(label)));
    }
    return folders.length > 0 ? folders : [this.#mailbox];
  }

  /** A repetition finds the Email and creates no second one. */
  async #import(file: File, { entry, folders }: Item): Promise<Outcome> {
    const { parts, encoding, date, keywords } = entry;
    const receivedAt = date === null ? undefined : new Date(date * 1000).toISOString().replace(".000", "");
    const email = { mailboxIds: setOf(folders), keywords: setOf(keywords), receivedAt };
    const query = new URLSearchParams({ email: JSON.stringify(email), dialect: encoding.dialect });
    if (encoding.size !== null) query.set("size", String(encoding.size));
    const url = `/import/${encodeURIComponent(jmap.account)}?${query}`;
    const body = await new Blob(parts.map(({ start, end }) => file.slice(start, end))).arrayBuffer();
    const init = { method: "POST", headers: { "Content-Type": "message/rfc822" }, body };
    for (;;) {
      const response = await request(url, init, { repeatable: true, signal: this.#signal });
      if (response.ok) return (await response.json()) as Outcome;
      if (response.status === 413) return { type: "tooLarge" };
      if (response.status === 507) return { type: "overQuota" };
      const { type } = await response.json().catch(() => ({}));
      if (!String(type).endsWith(":limit")) return { type: `HTTP ${response.status}` };
      // The composer is uploading too.
      await new Promise((done) => setTimeout(done, BUSY_PAUSE_MS));
    }
  }

  /** Puts Emails that the account has elsewhere into their folders, and takes them out of Trash and Junk. */
  async #place(existing: [Id, Item][], findings: Finding[]): Promise<void> {
    const { list } = await jmap.call<{ list: { id: Id; mailboxIds: Record<Id, boolean> }[] }>("Email/get", {
      ids: [...new Set(existing.map(([id]) => id))],
      properties: ["mailboxIds"],
    });
    const update: Record<Id, object> = {};
    for (const { id, mailboxIds } of list) {
      const folders = existing.flatMap(([other, item]) => (other === id ? item.folders : []));
      if (folders.every((folder) => mailboxIds[folder])) continue;
      update[id] = Object.fromEntries([
        ...mailboxes
          .hidden()
          .flatMap((folder) => (mailboxIds[folder] ? [[`mailboxIds/${folder}`, null]] : [])),
        ...folders.map((folder) => [`mailboxIds/${folder}`, true]),
      ]);
    }
    this.report.known += existing.length - Object.keys(update).length;
    if (Object.keys(update).length === 0) return;
    const options = { repeatable: true, signal: this.#signal };
    const { updated, notUpdated } = await jmap.call<SetResponse>("Email/set", { update }, [], options);
    this.report.imported += Object.keys(updated ?? {}).length;
    for (const [id, { entry }] of existing)
      if (notUpdated?.[id]) findings.push(problem(entry.start.line, "refused", notUpdated[id].type));
  }
}

/** Saves a folder as an mbox file; the node sends it. */
export function exportFolder(mailbox: Id, name: string): void {
  const link = document.createElement("a");
  link.href = `/export/${[jmap.account, mailbox, `${name}.mbox`].map(encodeURIComponent).join("/")}`;
  link.download = `${name}.mbox`;
  link.click();
}
