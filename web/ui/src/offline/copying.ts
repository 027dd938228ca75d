// Copies the newest conversations of the inbox into the browser's cache storage. It marks nothing as read and loads
// no remote images.
import { jmap, JmapError, type EmailSummary, type Id } from "../jmap/client";
import { isHtmlEmpty } from "../mail/alternatives";
import { readEmails, type FullEmail } from "../mail/conversation.svelte";
import { summaryCalls, summaryProperties } from "../mail/emails.svelte";
import { mailboxes } from "../mail/mailboxes.svelte";
import { hasStructuredParts } from "../mail/parts";
import { readVerdict } from "../mail/verdict";
import { readContent } from "../parts/content";
import { isDark } from "../ui/preferences.svelte";
import { withEmbeddedImages } from "./embedding";
import { emailPath, INDEX_PATH, type Index } from "./reading";
import { LOGOUT_KEY, mailCache, writeJson } from "./storage";

/** A few days of mail, and a few megabytes on a mobile connection. */
export const CONVERSATIONS_MAX = 30;
const MESSAGES_MAX = 200;
/** For the index, or for one message with its images on a slow connection. */
const STEP_MS_MAX = 120_000;
const DISABLED_KEY = "no-offline-mail";
/** A header of stored HTML of which an image could not be read. */
const INCOMPLETE = "x-incomplete";

/** Messages at which a run has ended. They come last, because one may take too long every time. */
const postponed = new Set<Id>();

export const isCopying = () => localStorage.getItem(DISABLED_KEY) === null;

export async function setCopying(isWanted: boolean): Promise<void> {
  if (isWanted) localStorage.removeItem(DISABLED_KEY);
  else localStorage.setItem(DISABLED_KEY, "1");
  await (isWanted ? copyNewest() : caches.delete(mailCache(jmap.ownAccount)));
}

/** Throws if something is still missing. Another call copies only that. */
export async function copyNewest(): Promise<void> {
  await navigator.locks.request("offline-mail", async () => {
    if (!isCopying() || jmap.isShared || localStorage.getItem(LOGOUT_KEY)) return;
    const inbox = mailboxes.byRole("inbox")?.id;
    if (!inbox) throw new Error("the folders are not loaded yet");
    // Opened before the first request: after a logout has deleted it, nothing that is written to it stays.
    const cache = await caches.open(mailCache(jmap.account));
    const index = await inTime((signal) => readIndex(inbox, signal));
    await writeJson(cache, INDEX_PATH, index);
    const ids = index.threads.flatMap(({ emailIds }) => emailIds);
    const wanted = new Set([INDEX_PATH, ...ids.map(emailPath), ...ids.map(framePath)]);
    for (const request of await cache.keys())
      if (!wanted.has(new URL(request.url).pathname)) await cache.delete(request);
    // One damaged message must not keep the others from being copied.
    const errors: unknown[] = [];
    for (const id of [...ids.filter((id) => !postponed.has(id)), ...ids.filter((id) => postponed.has(id))]) {
      if (!isCopying()) return;
      await inTime((signal) => copy(cache, id, signal)).catch((error: unknown) => {
        if (error instanceof JmapError && ["unreachable", "signedOut"].includes(error.type)) {
          postponed.add(id);
          throw error;
        }
        errors.push(error);
      });
    }
    if (errors.length > 0) throw errors[0];
  });
}

/** A request that neither fails nor ends would keep the lock from all tabs. */
function inTime<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const stop = new AbortController();
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => {
      reject(new JmapError("unreachable"));
      stop.abort();
    }, STEP_MS_MAX);
    void work(stop.signal)
      .then(resolve, reject)
      .finally(() => clearTimeout(timer));
  });
}

async function readIndex(inbox: Id, signal: AbortSignal): Promise<Index> {
  const sort = [{ property: "receivedAt", isAscending: false }];
  const query = { filter: { inMailbox: inbox }, sort, collapseThreads: true, limit: CONVERSATIONS_MAX };
  const responses = await jmap.batch(
    [["Email/query", query, "query"], ...summaryCalls("query", true).slice(0, 2)],
    { signal },
  );
  for (const [name, { type }] of responses) if (name === "error") throw new JmapError(type);
  const [{ ids }, found, { list }] = responses.map(([, result]) => result);
  const threads: Index["threads"] = [];
  const members: Id[] = [];
  for (const thread of list as Index["threads"]) {
    if (members.length + thread.emailIds.length > MESSAGES_MAX) continue;
    threads.push(thread);
    members.push(...thread.emailIds);
  }
  const args = { ids: members.filter((id) => !ids.includes(id)), properties: summaryProperties() };
  const older = await jmap.call<{ list: EmailSummary[] }>("Email/get", args, [], { signal });
  const emails: EmailSummary[] = [...found.list, ...older.list];
  // A thread also lists messages that IMAP has flagged as deleted.
  for (const thread of threads)
    thread.emailIds = thread.emailIds.filter((id) => emails.some((email) => email.id === id));
  return { inbox, ids, threads, emails };
}

const framePath = (id: Id) => `/message/${[jmap.ownAccount, id].map(encodeURIComponent).join("/")}`;

/** What a node cannot unpack is copied as it is. */
async function contentOf(email: FullEmail) {
  try {
    return hasStructuredParts(email) ? await readContent(email) : undefined;
  } catch (error) {
    if (error instanceof JmapError && error.type === "notFound") return undefined;
    throw error;
  }
}

async function copy(cache: Cache, id: Id, signal: AbortSignal): Promise<void> {
  const known: FullEmail | undefined = await (await cache.match(emailPath(id)))?.json();
  const email = known ?? (await readEmails([id]))[0];
  if (!email) return;
  const content = known ? known.offline?.content : await contentOf(email);
  const shown = { ...email, ...content };
  const hasHtml = shown.htmlBody.some(({ type }) => type === "text/html");
  const isComplete = !hasHtml || (await copyFrame(cache, id, shown.id, signal));
  if (!known) {
    const offline = { verdict: await readVerdict(email), isHtmlEmpty: await isHtmlEmpty(shown), content };
    await writeJson(cache, emailPath(id), { ...email, offline });
  }
  if (!isComplete) throw new JmapError("serverFail");
}

/** Stores the HTML of `source` as that of `id`, and returns whether all its images could be read. */
async function copyFrame(cache: Cache, id: Id, source: Id, signal: AbortSignal): Promise<boolean> {
  const query = `?images=0&dark=${isDark() ? 1 : 0}`;
  const stored = await cache.match(framePath(id) + query);
  if (stored && !stored.headers.has(INCOMPLETE)) return true;
  const response = await fetch(framePath(source) + query, { priority: "low", signal });
  if (!response.ok) throw new JmapError("serverFail");
  const headers = [...response.headers].filter(([name]) => !/^(content-(length|encoding)|vary)$/.test(name));
  const { html, isComplete } = await withEmbeddedImages(await response.text(), signal);
  if (!isComplete) headers.push([INCOMPLETE, "1"]);
  await cache.put(framePath(id) + query, new Response(html, { headers }));
  return isComplete;
}
