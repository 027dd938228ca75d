// The service worker: serves the page's files and stored messages when no node can be reached, and receives push
// messages. Online it prefers the node's files, so that a new release is there with the next load.
//
// The build puts the names of its files here, which makes each release another worker.
/* global FILES, PREFETCHED */
import { subscribe, withDevice } from "../push/subscription";
import { openNotification, receivePush } from "../push/worker";

const CACHE = "page";
/** A node that does not answer at all holds up a reload for so long. */
const PATIENCE_MS = 5_000;

async function install() {
  const page = await fetch("/", { cache: "no-cache" });
  const named = (await page.clone().text()).match(/(?<=")\/a\/[^"]+/g) ?? [];
  // During an upgrade this worker and the page may come from nodes of two releases: the next load tries again.
  if (!page.ok || named.some((file) => !FILES.includes(file)))
    throw new Error("the page is of another release");
  const cache = await caches.open(CACHE);
  await cache.addAll(PREFETCHED);
  await cache.put("/", page);
  await self.skipWaiting();
}

async function activate() {
  const cache = await caches.open(CACHE);
  for (const request of await cache.keys()) {
    const { pathname } = new URL(request.url);
    if (pathname !== "/" && !FILES.includes(pathname)) await cache.delete(request);
  }
  await self.registration.navigationPreload?.enable();
  await self.clients.claim();
}

/** From a node; from here when none answers, or a balancer says that none does. */
async function answer(event, path) {
  const asked = Promise.resolve(event.preloadResponse)
    .then((response) => response ?? fetch(event.request))
    .catch(() => null);
  const late = new Promise((done) => setTimeout(done, PATIENCE_MS, null));
  const response = await Promise.race([asked, late]);
  if (response && response.status < 500) return response;
  return (await caches.match(path)) ?? (await asked) ?? Response.error();
}

/** Stores files that the page has loaded on demand, such as its translation. */
async function keep(paths) {
  const cache = await caches.open(CACHE);
  for (const path of paths)
    if (FILES.includes(path) && !(await cache.match(path))) await cache.add(path).catch(() => undefined);
}

/** A message's HTML. A frame without an origin would bypass this worker, so here only the header sandboxes it. */
async function storedFrame(url) {
  url.search = `?images=0&dark=${url.searchParams.get("dark")}`;
  const stored = (await caches.match(url)) ?? (await caches.match(url, { ignoreSearch: true }));
  if (!stored) return Response.error();
  const headers = new Headers(stored.headers);
  headers.append(
    "Content-Security-Policy",
    "sandbox allow-scripts allow-popups allow-popups-to-escape-sandbox",
  );
  return new Response(stored.body, { headers });
}

self.addEventListener("message", (event) => event.waitUntil(keep(event.data.loaded)));
self.addEventListener("push", (event) => event.waitUntil(receivePush(event.data.json())));
self.addEventListener("pushsubscriptionchange", (event) => event.waitUntil(withDevice(subscribe)));
self.addEventListener("notificationclick", (event) => event.waitUntil(openNotification(event.notification)));
self.addEventListener("install", (event) => event.waitUntil(install()));
self.addEventListener("activate", (event) => event.waitUntil(activate()));
self.addEventListener("fetch", (event) => {
  const url = new URL(event.request.url);
  const { origin, pathname, searchParams } = url;
  if (origin !== location.origin || event.request.method !== "GET") return;
  if (pathname.startsWith("/message/") && searchParams.has("offline")) event.respondWith(storedFrame(url));
  else if (pathname === "/" || FILES.includes(pathname))
    event.respondWith(answer(event, pathname).finally(() => event.waitUntil(keep([pathname]))));
});
