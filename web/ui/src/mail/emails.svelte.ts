// What lists know of Emails and conversations. Components that read an Email render again when it changes.
import { SvelteMap, SvelteSet } from "svelte/reactivity";
import {
  jmap,
  JmapError,
  type EmailAddress,
  type EmailSummary,
  type Id,
  type Invocation,
} from "../jmap/client";
import { t } from "../text";
import { mailboxes } from "./mailboxes.svelte";

const PROPERTIES = [
  "id",
  "threadId",
  "mailboxIds",
  "keywords",
  "from",
  "to",
  "subject",
  "receivedAt",
  "size",
  "preview",
  "hasAttachment",
];
/** `snoozed` is a property of this server alone, so it is asked for only where it has a meaning. */
export const summaryProperties = () =>
  mailboxes.byRole("snoozed") ? [...PROPERTIES, "snoozed"] : PROPERTIES;
/** Beyond it, Emails that the present list does not show are forgotten. */
const EMAILS_MAX = 5_000;
/** Of a longer conversation, list and reader start with this many of the newest Emails. */
export const MEMBERS_AT_ONCE = 100;

class Emails {
  #emails = new SvelteMap<Id, EmailSummary>();
  #threads = new SvelteMap<Id, Id[]>();
  /** All keywords seen so far. JMAP has no method that lists those of an account. */
  readonly keywords = new SvelteSet<string>();
  /** State of the account's Emails that is known here. */
  state = "";

  get(id: Id | undefined): EmailSummary | undefined {
    return id === undefined ? undefined : this.#emails.get(id);
  }

  has(id: Id): boolean {
    return this.#emails.has(id);
  }

  /** The reader does not ask for the time of return, which lists know. */
  put(list: EmailSummary[]): void {
    for (const email of list) {
      for (const keyword in email.keywords) this.keywords.add(keyword);
      this.#emails.set(email.id, { snoozed: this.#emails.get(email.id)?.snoozed, ...email });
    }
  }

  putThreads(list: { id: Id; emailIds: Id[] }[]): void {
    for (const { id, emailIds } of list) this.#threads.set(id, emailIds);
  }

  forget(ids: Id[]): void {
    for (const id of ids) this.#emails.delete(id);
  }

  /** Changes what is shown before the server has confirmed it. */
  patch(id: Id, changed: Partial<EmailSummary>): void {
    const email = this.#emails.get(id);
    if (email) this.#emails.set(id, { ...email, ...changed });
  }

  /** The known Emails of the conversation to which `id` belongs, the oldest first. */
  conversation(id: Id): EmailSummary[] {
    if (!this.has(id)) return [];
    return this.threadOf(id).flatMap((member) => this.get(member) ?? []);
  }

  /** The ids of that conversation, including those of Emails that were not read. */
  threadOf(id: Id): Id[] {
    return this.#threads.get(this.get(id)?.threadId ?? "") ?? [id];
  }

  /** Whether Emails of that conversation may be missing or outdated here. */
  isPartial(id: Id): boolean {
    const ids = this.threadOf(id);
    return ids.length > MEMBERS_AT_ONCE || !ids.every((member) => this.has(member));
  }

  /** Senders of the known Emails, the latest read last. */
  people(): EmailAddress[] {
    const senders = [...this.#emails.values()].flatMap((email) => email.from ?? []);
    return [...new Map(senders.map((person) => [person.email.toLowerCase(), person])).values()];
  }

  /** Drops all but `keep` when there are too many. */
  trim(keep: Id[]): void {
    if (this.#emails.size < EMAILS_MAX) return;
    const kept = new Set(keep.flatMap((id) => this.conversation(id).map((email) => email.id)));
    for (const id of [...this.#emails.keys()]) if (!kept.has(id)) this.#emails.delete(id);
  }

  /** Reads Emails again, in parts that a request may have. */
  async reload(ids: Id[]): Promise<void> {
    for (let start = 0; start < ids.length; start += 500) {
      await this.#read(ids.slice(start, start + 500));
    }
  }

  /** One damaged message fails a whole call, so it is found by halving, and shown with what its rows say. */
  async #read(ids: Id[]): Promise<void> {
    const get = async (properties: string[]) =>
      (await jmap.call<{ list: EmailSummary[] }>("Email/get", { ids, properties })).list;
    try {
      this.put(await get(summaryProperties()));
    } catch (error) {
      if (!(error instanceof JmapError) || error.type !== "serverUnavailable") throw error;
      // This fails too if the whole account is unavailable.
      const bare = await get(["id", "threadId", "mailboxIds", "keywords", "receivedAt", "size"]);
      const unreadable = {
        from: null,
        to: null,
        subject: t("mail.unreadable"),
        preview: "",
        hasAttachment: false,
      };
      if (ids.length === 1) return this.put(bare.map((email) => ({ ...email, ...unreadable })));
      await this.#read(ids.slice(0, ids.length / 2));
      await this.#read(ids.slice(ids.length / 2));
    }
  }
}

export const emails = new Emails();

/** Calls that read the Emails which the call `query` found, and the rest of their conversations. */
export function summaryCalls(query: string, withThreads: boolean): Invocation<object>[] {
  const from = (resultOf: string, name: string, path: string) => ({ "#ids": { resultOf, name, path } });
  const found: Invocation<object> = [
    "Email/get",
    { ...from(query, "Email/query", "/ids"), properties: summaryProperties() },
    "found",
  ];
  if (!withThreads) return [found];
  return [
    found,
    ["Thread/get", from("found", "Email/get", "/list/*/threadId"), "threads"],
    [
      "Email/get",
      { ...from("threads", "Thread/get", "/list/*/emailIds"), properties: summaryProperties() },
      "members",
    ],
  ];
}

/** Takes over the responses to `summaryCalls`. `members` fails if the conversations exceed what one call returns. */
export function keepSummaries(responses: Invocation[]): void {
  for (const [name, result, call] of responses) {
    if (name === "error") continue;
    if (call === "found" || call === "members") emails.put(result.list);
    if (call === "threads") emails.putThreads(result.list);
  }
}
