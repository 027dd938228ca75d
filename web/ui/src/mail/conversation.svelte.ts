// The Emails that the reader shows: a conversation or one message.
import { jmap, JmapError, type Email, type Id } from "../jmap/client";
import { isStalled, readCopies } from "../offline/reading";
import type { Content } from "../parts/content";
import { emails } from "./emails.svelte";
import type { MergedChanges } from "./changes";
import type { Verdict } from "./verdict";
import { PART_PROPERTIES } from "./flowed";

const PROPERTIES = [
  ...[
    "id",
    "threadId",
    "mailboxIds",
    "keywords",
    "from",
    "to",
    "cc",
    "bcc",
    "replyTo",
    "subject",
    "receivedAt",
    "sentAt",
  ],
  ...["size", "preview", "hasAttachment", "blobId", "messageId", "inReplyTo", "references"],
  ...["textBody", "htmlBody", "attachments", "bodyValues"],
  "header:List-Unsubscribe-Post:asText",
  "header:List-Unsubscribe:asURLs",
  "header:Authentication-Results:asRaw",
  "header:X-Junk-Score:all",
];
export const BODY = {
  properties: PROPERTIES,
  bodyProperties: PART_PROPERTIES,
  fetchTextBodyValues: true,
  maxBodyValueBytes: 256_000,
};

export type FullEmail = Email & {
  "header:List-Unsubscribe-Post:asText": string | null;
  "header:List-Unsubscribe:asURLs": string[] | null;
  "header:Authentication-Results:asRaw": string | null;
  "header:X-Junk-Score:all"?: string[];
  /** Only in an offline copy: what would otherwise take a request. */
  offline?: { verdict: Verdict | null; isHtmlEmpty: boolean; content?: Content };
};

export async function readEmails(ids: Id[]): Promise<FullEmail[]> {
  return (await jmap.call<{ list: FullEmail[] }>("Email/get", { ids, ...BODY })).list;
}

export class Conversation {
  messages = $state.raw<FullEmail[]>([]);
  /** With those in hidden folders, the oldest first. */
  #all: FullEmail[] = [];
  phase = $state<"loading" | "ready" | "gone" | "failed" | "offline">("loading");

  /** `hidden`: folders whose messages are left out, unless the opened one is there too. */
  constructor(
    readonly emailId: Id,
    readonly isWhole: boolean,
    readonly hidden: Id[],
  ) {}

  get threadId(): Id | undefined {
    return this.messages[0]?.threadId ?? emails.get(this.emailId)?.threadId;
  }

  /** Whether it shows a stored copy, or nothing for want of a connection. */
  get isOffline(): boolean {
    return this.phase === "offline" || this.messages.some(({ offline }) => offline);
  }

  /** If no node answers, it resolves with the stored copy, which a later answer replaces. */
  async load(): Promise<void> {
    const loading = this.#attempt(async () => {
      this.#show(this.isWhole ? await this.#readThread() : await readEmails([this.emailId]));
      emails.put(this.messages);
    });
    if (!(await isStalled(loading))) return loading;
    const copies = await readCopies(this.emailId, this.isWhole);
    if (this.phase === "ready" || this.phase === "gone") return loading;
    if (copies.length > 0) this.#show(copies);
    else if (navigator.onLine) await loading;
    else this.phase = "offline";
  }

  /** Takes over changes of other sessions; reads only messages that are new. `emails` has the changes of known ones. */
  async refresh(changes: MergedChanges | null): Promise<void> {
    const updated = new Set(changes?.updated);
    const isForgotten = this.#all.some(({ id }) => updated.has(id) && !emails.has(id));
    if (changes === null || isForgotten || this.phase !== "ready") return this.load();
    const gone = new Set(changes.destroyed);
    if (changes.created.length === 0 && !this.#all.some(({ id }) => updated.has(id) || gone.has(id))) return;
    await this.#attempt(async () => {
      const fresh = this.isWhole && changes.created.length > 0 ? await this.#readNew() : [];
      emails.put(fresh);
      const known = this.#all.filter(({ id }) => !gone.has(id));
      this.#show([
        ...known.map((email) => (updated.has(email.id) ? { ...email, ...emails.get(email.id) } : email)),
        ...fresh,
      ]);
    });
  }

  async #attempt(run: () => Promise<void>): Promise<void> {
    try {
      await run();
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      if (this.phase === "loading") this.phase = "failed";
    }
  }

  #show(all: FullEmail[]): void {
    this.#all = all.toSorted((one, other) => one.receivedAt.localeCompare(other.receivedAt));
    this.messages = this.#visible(this.#all);
    this.phase = this.messages.length > 0 ? "ready" : "gone";
  }

  /** Messages of the conversation that are not here yet. */
  async #readNew(): Promise<FullEmail[]> {
    const { list } = await jmap.call<{ list: { emailIds: Id[] }[] }>("Thread/get", { ids: [this.threadId] });
    const known = new Set(this.#all.map(({ id }) => id));
    const ids = list.flatMap(({ emailIds }) => emailIds).filter((id) => !known.has(id));
    return ids.length > 0 ? readEmails(ids) : [];
  }

  async #readThread(): Promise<FullEmail[]> {
    const from = (resultOf: string, name: string, path: string) => ({ "#ids": { resultOf, name, path } });
    const responses = await jmap.batch([
      ["Email/get", { ids: [this.emailId], properties: ["threadId"] }, "email"],
      ["Thread/get", from("email", "Email/get", "/list/*/threadId"), "thread"],
      ["Email/get", { ...from("thread", "Thread/get", "/list/*/emailIds"), ...BODY }, "emails"],
    ]);
    const [name, result] = responses[2];
    if (name === "error") throw new JmapError(result.type, result.description);
    return result.list;
  }

  #visible(messages: FullEmail[]): FullEmail[] {
    const isHidden = (email: FullEmail) =>
      Object.keys(email.mailboxIds).every((id) => this.hidden.includes(id));
    const opened = messages.find((email) => email.id === this.emailId);
    if (!opened || isHidden(opened)) return messages;
    return messages.filter((email) => !isHidden(email));
  }
}
