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
import { mailCache, writeJson } from "./storage";

/** A few days of mail, and a few megabytes on a mobile connection. */
export const CONVERSATIONS_MAX = 30;
const MESSAGES_MAX = 200;
const DISABLED_KEY = "no-offline-mail";

export const isCopying = () => localStorage.getItem(DISABLED_KEY) === null;

export async function setCopying(isWanted: boolean): Promise<void> {
  if (isWanted) localStorage.removeItem(DISABLED_KEY);
  else localStorage.setItem(DISABLED_KEY, "1");
  await (isWanted ? copyNewest() : caches.delete(mailCache(jmap.ownAccount)));
}

export async function copyNewest(): Promise<void> {
  await navigator.locks.request("offline-mail", async () => {
    const inbox = mailboxes.byRole("inbox")?.id;
    if (!inbox || !isCopying() || jmap.isShared) return;
    // Opened before the first request: after a logout has deleted it, nothing that is written to it stays.
    const cache = await caches.open(mailCache(jmap.account));
    const index = await readIndex(inbox);
    await writeJson(cache, INDEX_PATH, index);
    const ids = index.threads.flatMap(({ emailIds }) => emailIds);
    const wanted = new Set([INDEX_PATH, ...ids.map(emailPath), ...ids.map(framePath)]);
    for (const request of await cache.keys())
      if (!wanted.has(new URL(request.url).pathname)) await cache.delete(request);
    for (const id of ids) if (isCopying()) await copy(cache, id).catch(skipUnreadable);
  });
}

/** One damaged message must not keep the others from being copied. */
function skipUnreadable(error: unknown): void {
  if (!(error instanceof JmapError) || !error.type.startsWith("server")) throw error;
}

async function readIndex(inbox: Id): Promise<Index> {
  const sort = [{ property: "receivedAt", isAscending: false }];
  const query = { filter: { inMailbox: inbox }, sort, collapseThreads: true, limit: CONVERSATIONS_MAX };
  const responses = await jmap.batch([
    ["Email/query", query, "query"],
    ...summaryCalls("query", true).slice(0, 2),
  ]);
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
  const older = await jmap.call<{ list: EmailSummary[] }>("Email/get", args);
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
    if (error instanceof JmapError && ["notFound", "invalidArguments"].includes(error.type)) return undefined;
    throw error;
  }
}

async function copy(cache: Cache, id: Id): Promise<void> {
  const known: FullEmail | undefined = await (await cache.match(emailPath(id)))?.json();
  const email = known ?? (await readEmails([id]))[0];
  if (!email) return;
  const content = known ? known.offline?.content : await contentOf(email);
  const shown = { ...email, ...content };
  const query = `?images=0&dark=${isDark() ? 1 : 0}`;
  const url = framePath(id) + query;
  if (shown.htmlBody.some(({ type }) => type === "text/html") && !(await cache.match(url))) {
    const response = await fetch(framePath(shown.id) + query, { priority: "low" });
    if (!response.ok) throw new JmapError("serverFail");
    const headers = [...response.headers].filter(
      ([name]) => !/^(content-(length|encoding)|vary)$/.test(name),
    );
    await cache.put(url, new Response(await withEmbeddedImages(await response.text()), { headers }));
  }
  if (known) return;
  const offline = { verdict: await readVerdict(email), isHtmlEmpty: await isHtmlEmpty(shown), content };
  await writeJson(cache, emailPath(id), { ...email, offline });
}
