// Turns notifications by Web Push on and off for this browser.
import { jmap } from "../jmap/client";
import { findRegistration, pushCache, readJson, writeJson } from "../offline/storage";
import { t } from "../text";
import {
  call,
  DEVICE_PATH,
  statusOf,
  subscribe,
  VERIFICATION_MS_MAX,
  withDevice,
  type Device,
} from "./subscription";

const VAPID = "urn:ietf:params:jmap:webpush-vapid";
const POLL_MS = 500;

const serverKey = () =>
  (jmap.session.capabilities[VAPID] as { applicationServerKey: string } | undefined)?.applicationServerKey;
const texts = () => ({
  enabled: t("push.enabled"),
  newMail: t("notify.new", { count: 1 }),
  unknownSender: t("mail.unknownSender"),
});
const readDevice = () => readJson<Device>(DEVICE_PATH, pushCache(jmap.ownAccount));

export const isPushOn = async () =>
  (await readDevice()) !== undefined && Notification.permission === "granted";

/** Resolves once a push has arrived; returns why it failed, or `null`. Browsers require a click for it. */
export async function enablePush(): Promise<string | null> {
  const [account, key] = [jmap.ownAccount, serverKey()];
  if (!("PushManager" in window)) return t("push.unsupported");
  if ((await Notification.requestPermission()) !== "granted") return t("push.denied");
  if (!(await findRegistration())?.active) return t("push.unsupported");
  if (key && (await start(account, key).catch(() => false))) return null;
  await disablePush();
  return t("push.failed");
}

async function start(account: string, key: string): Promise<boolean> {
  const cache = await caches.open(pushCache(account));
  const { state } = await call<{ state: string }>("Email/get", { accountId: account, ids: [] });
  await writeJson(cache, DEVICE_PATH, {
    ...(await readDevice()),
    account,
    key,
    state,
    texts: texts(),
  } satisfies Device);
  await withDevice(subscribe);
  const id = (await readDevice())?.subscription?.id;
  for (let waited = 0; id && waited < VERIFICATION_MS_MAX; waited += POLL_MS) {
    const status = await statusOf(id);
    if (status !== "pending") return status === "verified";
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  return false;
}

/** Either end suffices: the server drops a subscription whose endpoint is gone. */
export const disablePush = () =>
  withDevice(async ({ account, subscription }) => {
    await caches.delete(pushCache(account));
    await Promise.allSettled([
      (await findRegistration())?.pushManager.getSubscription().then((channel) => channel?.unsubscribe()),
      subscription && call("PushSubscription/set", { destroy: [subscription.id] }),
    ]);
  });

export async function renewPush(): Promise<void> {
  if (!(await isPushOn())) return disablePush();
  await withDevice(async (device) => {
    // Fails if somebody else has logged in, whose mail this device must not subscribe to.
    await call("Mailbox/get", { accountId: device.account, ids: [] });
    await subscribe(Object.assign(device, { key: serverKey() ?? device.key, texts: texts() }));
  });
}
