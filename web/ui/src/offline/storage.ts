// What this browser stores of an account, and its erasure. The page, the console and the service worker all use it.
import type { Id } from "../jmap/types";

const PRIVATE = /^(mail|push):/;
export const mailCache = (account: Id) => `mail:${account}`;
export const pushCache = (account: Id) => `push:${account}`;
/** Begins the keys in `localStorage` of the reminders that were shown. The account and a space follow. */
export const REMINDED = "reminded ";
/** Set in `localStorage` until a node has heard of a logout: only a node can remove the cookie. */
export const LOGOUT_KEY = "logging-out";

/** `undefined` if it is not there, or the browser denies its storage. */
export async function readJson<T>(path: string, cacheName?: string): Promise<T | undefined> {
  try {
    return await (await caches.match(path, { cacheName }))?.json();
  } catch {
    return undefined;
  }
}

export const writeJson = (cache: Cache, path: string, value: unknown) =>
  cache.put(path, new Response(JSON.stringify(value)));

/** The registration of the service worker, in a page or in the worker itself. */
export const findRegistration = async () =>
  (globalThis as { registration?: ServiceWorkerRegistration }).registration ??
  (await navigator.serviceWorker?.getRegistration());

/** Erases the mail, the reminders, the notifications and the push subscription of all accounts but `kept`. */
export async function eraseAccounts(kept?: Id): Promise<void> {
  const hadReminders = eraseReminders(kept);
  const names = (await globalThis.caches?.keys().catch(() => [])) ?? [];
  const erased = names.filter((name) => PRIVATE.test(name) && name.replace(PRIVATE, "") !== kept);
  await Promise.allSettled(erased.map((name) => caches.delete(name)));
  if (erased.length > 0 || hadReminders)
    await silence(erased.some((name) => name.startsWith("push:"))).catch(() => undefined);
}

function eraseReminders(kept?: Id): boolean {
  try {
    const keys = Object.keys(localStorage).filter(
      (key) => key.startsWith(REMINDED) && key.split(" ")[1] !== kept,
    );
    for (const key of keys) localStorage.removeItem(key);
    return keys.length > 0;
  } catch {
    // The service worker has no `localStorage`, and a browser may deny it.
    return false;
  }
}

async function silence(isSubscribed: boolean): Promise<void> {
  const registration = await findRegistration();
  for (const notification of (await registration?.getNotifications()) ?? []) notification.close();
  if (isSubscribed) await (await registration?.pushManager.getSubscription())?.unsubscribe();
}
