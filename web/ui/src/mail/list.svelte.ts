// A list of Emails that is loaded where it is looked at: the ids have holes until then.
import { untrack } from "svelte";
import { SvelteMap } from "svelte/reactivity";
import { jmap, JmapError, type BodyPart, type Id, type Invocation } from "../jmap/client";
import { emails, keepSummaries, MEMBERS_AT_ONCE, summaryCalls } from "./emails.svelte";

export type SortKey = "newest" | "oldest" | "from" | "subject" | "size" | "unread" | "flagged";

/** What a list shows; two lists with equal sources show the same. */
export interface Source {
  filter: object;
  sort: SortKey;
  /** One row for each conversation. */
  collapseThreads: boolean;
  /** Rows show what matches the filter. */
  hasSnippets?: boolean;
}

/** HTML with <mark> around what was found (RFC 8621 section 5). */
export interface Snippet {
  emailId: Id;
  subject: string | null;
  preview: string | null;
  /** Those that match, from AttachmentMatch/get. */
  attachments?: BodyPart[];
}

const PAGE = 60;
/** Rows beyond the screen that are loaded before they are reached. */
const AHEAD = 30;
/** Rows that are on screen for a shorter time, while somebody drags the scroll bar, are not loaded. */
const SETTLE_MS = 30;
/** Rows that are rendered by one task of the browser: a whole screen of new ones would make scrolling halt. */
const ROWS_AT_ONCE = 8;
/** Pauses before a page on screen is requested again after the server answered with an error. */
const RETRY_PAUSES_MS = [500, 2000, 8000];
const NEWEST = { property: "receivedAt", isAscending: false };
const SORTS: Record<SortKey, object[]> = {
  // Mail that has come back from Snoozed is on top until it was read.
  newest: [{ property: "hasKeyword", keyword: "$new", isAscending: false }, NEWEST],
  oldest: [{ property: "receivedAt", isAscending: true }],
  from: [{ property: "from", isAscending: true }, NEWEST],
  subject: [{ property: "subject", isAscending: true }, NEWEST],
  size: [{ property: "size", isAscending: false }, NEWEST],
  unread: [{ property: "hasKeyword", keyword: "$seen", isAscending: true }, NEWEST],
  flagged: [{ property: "hasKeyword", keyword: "$flagged", isAscending: false }, NEWEST],
};

export class MailList {
  ids = $state.raw<(Id | undefined)[]>([]);
  /** `loading` only before the first rows. */
  phase = $state<"loading" | "ready" | "failed">("loading");
  readonly snippets = new SvelteMap<Id, Snippet>();
  /** The state of the account's Emails in which the first rows were read; none for restored rows. */
  firstState?: string;
  /** The search may find more once the server has indexed the attachments of some messages. */
  isPending = $state(false);
  /** Increased when an answer may be out of date. */
  #generation = 0;
  #underWay = new Set<number>();
  #range: [number, number] = [0, 0];

  constructor(readonly source: Source) {}

  get total(): number {
    return this.ids.length;
  }

  /** Sees to it that the rows from `first` up to `last` are there, and some around them. */
  async show(first: number, last: number): Promise<void> {
    this.#range = [first, last];
    if (this.phase === "loading") return this.#load(0);
    if (this.#missing().length === 0) return;
    await new Promise((done) => setTimeout(done, SETTLE_MS));
    await Promise.all(this.#missing().map((page) => this.#load(page)));
  }

  /** Pages around what is on screen that are neither there nor under way. */
  #missing(): number[] {
    const [first, last] = this.#range;
    const pages = [];
    const end = Math.min(this.total - 1, last + AHEAD);
    for (let page = Math.floor(Math.max(0, first - AHEAD) / PAGE); page * PAGE <= end; page++) {
      const ids = this.ids.slice(page * PAGE, (page + 1) * PAGE);
      // Emails of rows that were left long ago have been forgotten.
      const isMissing = untrack(() => ids.some((id) => id === undefined || !emails.has(id)));
      if (isMissing && !this.#underWay.has(page)) pages.push(page);
    }
    return pages;
  }

  /** Reads again what is on screen; the rest when it is scrolled to. */
  async refresh(): Promise<void> {
    this.#dropLoads();
    const range = this.#range;
    const [first, last] = range.map((row) => Math.floor(row / PAGE));
    const pages = Array.from({ length: last - first + 1 }, (_, index) => first + index);
    const generation = this.#generation;
    const results = await Promise.all(pages.map((page) => this.#query(page).catch(() => null)));
    if (generation !== this.#generation) return;
    // Answers that were under way are dropped: the rows that are still missing have to be asked for again.
    if (results.includes(null)) return this.show(...this.#range);
    const next: (Id | undefined)[] = new Array(results[0]!.total).fill(undefined);
    results.forEach((result) => place(next, result!));
    // A page that is being rendered loses its first portions here, so it has to be loaded again.
    this.#dropLoads();
    this.ids = next;
    this.phase = "ready";
    this.isPending = results.some((result) => result!.isPending);
    // Somebody may have scrolled meanwhile.
    if (this.#range !== range) await this.show(...this.#range);
  }

  #dropLoads(): void {
    this.#generation++;
    this.#underWay.clear();
  }

  /** Shows rows that are known from before, until the server answers. */
  restore(ids: Id[], total: number): void {
    this.ids = resized(ids, total);
    this.phase = "ready";
  }

  /** Takes rows away before the server has confirmed it. */
  remove(gone: Set<Id>): void {
    this.ids = this.ids.filter((id) => id === undefined || !gone.has(id));
  }

  async #load(page: number, attempt = 0): Promise<void> {
    const generation = this.#generation;
    let isUnreachable = false;
    this.#underWay.add(page);
    try {
      const result = await this.#query(page);
      if (generation === this.#generation && this.phase === "loading") this.firstState = result.state;
      const size = this.phase === "ready" ? ROWS_AT_ONCE : PAGE;
      for (const part of portions(result, size)) {
        if (generation !== this.#generation) return;
        const next = this.ids.length === part.total ? this.ids.slice() : resized(this.ids, part.total);
        place(next, part);
        this.ids = next;
        this.phase = "ready";
        if (size < PAGE) await new Promise((done) => setTimeout(done));
      }
    } catch (error) {
      if (generation === this.#generation && this.phase === "loading") this.phase = "failed";
      if (!(error instanceof JmapError)) throw error;
      isUnreachable = error.type === "unreachable";
    } finally {
      this.#underWay.delete(page);
    }
    // The client has waited between its attempts. Rows on screen would stay empty until somebody scrolls.
    if (isUnreachable && this.phase === "ready") return this.show(...this.#range);
    const isMissing = () => this.#missing().includes(page);
    if (attempt < RETRY_PAUSES_MS.length && isMissing())
      setTimeout(() => isMissing() && this.#load(page, attempt + 1), RETRY_PAUSES_MS[attempt]);
  }

  async #query(page: number): Promise<Page> {
    const { filter, sort, collapseThreads } = this.source;
    const position = page * PAGE;
    const args = { filter, sort: SORTS[sort], collapseThreads, position, limit: PAGE, calculateTotal: true };
    const calls: Invocation<object>[] = [
      ["Email/query", args, "query"],
      ...summaryCalls("query", collapseThreads),
    ];
    if (this.source.hasSnippets) {
      const ids = { resultOf: "query", name: "Email/query", path: "/ids" };
      for (const type of ["SearchSnippet", "AttachmentMatch"])
        calls.push([`${type}/get`, { filter, "#emailIds": ids }, type]);
    }
    const responses = await jmap.batch(calls);
    const [name, result] = responses[0];
    if (name === "error") throw new JmapError(result.type, result.description);
    // Only a refresh replaces all rows that were read while it was so.
    this.isPending ||= Boolean(result.hasPendingDocuments);
    emails.trim(this.ids.slice(...this.#range).filter((id) => id !== undefined));
    keepSummaries(responses);
    if (responses[1]?.[0] === "error") await emails.reload(result.ids);
    else if (responses[3]?.[1].type === "requestTooLarge")
      await emails.reload(result.ids.flatMap((id: Id) => emails.threadOf(id).slice(-MEMBERS_AT_ONCE)));
    const listOf = (type: string): Snippet[] => responses.find(([, , call]) => call === type)?.[1].list ?? [];
    for (const snippet of listOf("SearchSnippet")) {
      const match = listOf("AttachmentMatch").find(({ emailId }) => emailId === snippet.emailId);
      this.snippets.set(snippet.emailId, { ...snippet, ...match });
    }
    return {
      position,
      ids: result.ids,
      total: result.total,
      state: result.queryState,
      isPending: result.hasPendingDocuments,
    };
  }
}

interface Page {
  position: number;
  ids: Id[];
  total: number;
  state?: string;
  isPending?: boolean;
}

function place(list: (Id | undefined)[], page: Page): void {
  page.ids.forEach((id, index) => (list[page.position + index] = id));
}

/** A page in parts with `size` ids; one part when it has none. Exported for tests. */
export function portions({ position, ids, total }: Page, size: number): Page[] {
  const count = Math.max(1, Math.ceil(ids.length / size));
  return Array.from({ length: count }, (_, index) => {
    const start = index * size;
    return { position: position + start, ids: ids.slice(start, start + size), total };
  });
}

/** Exported for tests. */
export function resized(ids: (Id | undefined)[], total: number): (Id | undefined)[] {
  return Array.from({ length: total }, (_, index) => ids[index]);
}
