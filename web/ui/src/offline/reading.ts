// Shows the copies that copying.ts has made, while no node answers.
import { jmap, type EmailSummary, type Id } from "../jmap/client";
import type { FullEmail } from "../mail/conversation.svelte";
import { emails } from "../mail/emails.svelte";
import type { MailList } from "../mail/list.svelte";
import { mailCache, readJson } from "./storage";

export interface Index {
  inbox: Id;
  /** The newest message in the inbox of each conversation, newest first. */
  ids: Id[];
  threads: { id: Id; emailIds: Id[] }[];
  emails: EmailSummary[];
}

export const INDEX_PATH = "/offline/index";
export const emailPath = (id: Id) => `/offline/email/${encodeURIComponent(id)}`;
/** On a weak connection, requests neither fail nor end. */
const SILENCE_MS_MAX = 5_000;

/** Whether the connection is lost or silent before `request` succeeds. */
export async function isStalled(request: Promise<unknown>): Promise<boolean> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  let stop: (() => void) | undefined;
  const stalled = new Promise<boolean>((resolve) => {
    timer = setTimeout(resolve, SILENCE_MS_MAX, true);
    stop = jmap.onConnection((connection) => connection === "reconnecting" && resolve(true));
  });
  const result = await Promise.race([
    request.then(
      () => false,
      () => false,
    ),
    stalled,
  ]);
  clearTimeout(timer);
  stop?.();
  return result;
}

/** The stored messages of a conversation, or only the one; none unless all are there. */
export async function readCopies(id: Id, isWhole: boolean): Promise<FullEmail[]> {
  const cache = mailCache(jmap.account);
  const index = await readJson<Index>(INDEX_PATH, cache);
  const thread = index?.threads.find(({ emailIds }) => emailIds.includes(id));
  if (!index || !thread) return [];
  const ids = isWhole ? thread.emailIds : [id];
  const copies = await Promise.all(ids.map((each) => readJson<FullEmail>(emailPath(each), cache)));
  if (!copies.every((copy) => copy !== undefined)) return [];
  return copies.map((copy) => ({ ...copy, ...index.emails.find((summary) => summary.id === copy.id) }));
}

/** Fills the list if it is the inbox's and has no rows yet. */
export async function showCopiedList(list: MailList): Promise<void> {
  const index = await readJson<Index>(INDEX_PATH, mailCache(jmap.account));
  const { filter, sort, collapseThreads } = list.source;
  if (!index || list.phase === "ready" || sort !== "newest") return;
  if (JSON.stringify(filter) !== JSON.stringify({ inMailbox: index.inbox })) return;
  emails.put(index.emails);
  emails.putThreads(index.threads);
  const singles = index.emails
    .filter(({ mailboxIds }) => mailboxIds[index.inbox])
    .sort((one, other) => other.receivedAt.localeCompare(one.receivedAt));
  const ids = collapseThreads ? index.ids : singles.map(({ id }) => id);
  list.restore(ids, ids.length);
  let stop: (() => void) | undefined;
  await new Promise((resolve) => (stop = jmap.onConnection((now) => now === "connected" && resolve(now))));
  stop?.();
  await list.refresh();
}

/**
 * Browsers keep a frame without an origin from the service worker. For a stored copy, the `sandbox` directive in the
 * response's Content-Security-Policy removes the origin instead. `sandbox` must be set before `src`.
 */
export function frameAttributes(src: string, { offline }: FullEmail) {
  const sandbox = "allow-popups allow-popups-to-escape-sandbox allow-scripts";
  return offline ? { sandbox: `${sandbox} allow-same-origin`, src: `${src}&offline=1` } : { sandbox, src };
}
