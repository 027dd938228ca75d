// Push messages in the service worker. They carry only a state, so sender and subject are read from a node.
import { JmapError } from "../jmap/errors";
import type { Changes, EmailSummary, Id } from "../jmap/types";
import { collectChanges } from "../mail/changes";
import { eraseAccounts, readJson } from "../offline/storage";
import { visible } from "../text/foreign";
import { call, DEVICE_PATH, extend, update, withDevice, type Device } from "./subscription";

/** TypeScript's library for workers cannot be combined with that for the page. */
interface WindowClient {
  url: string;
  focused: boolean;
  focus(): Promise<unknown>;
  postMessage(message: unknown): void;
}
declare const registration: ServiceWorkerRegistration;
declare const clients: {
  matchAll(options: { type: "window"; includeUncontrolled: true }): Promise<WindowClient[]>;
  openWindow(url: string): Promise<unknown>;
};

type Push =
  | { "@type": "PushVerification"; pushSubscriptionId: Id; verificationCode: string }
  | { "@type": "StateChange" };

/** For one push: an import must not fill the screen. */
const NOTIFICATIONS_MAX = 5;
/** WebKit allows 30 seconds for a notification, and a node may be silent for longer. */
const NOTIFICATION_DELAY_MS_MAX = 15_000;

/** Notifications shown for one push. */
interface Display {
  /** WebKit removes a subscription after three pushes, ever, that showed none. */
  isRequired: boolean;
  show: typeof notify;
}

export async function receivePush(push: Push): Promise<void> {
  const channel = await registration.pushManager.getSubscription().catch(() => null);
  const isRequired = channel !== null && new URL(channel.endpoint).hostname.endsWith(".push.apple.com");
  // Read without the lock, which an earlier push may hold.
  const texts = isRequired ? (await readJson<Device>(DEVICE_PATH))?.texts : undefined;
  let isShown = false;
  const show: typeof notify = (...content) => {
    isShown = true;
    return notify(...content);
  };
  const fallBack = async () => {
    if (texts && !isShown) await show(push["@type"] === "StateChange" ? texts.newMail : texts.enabled);
  };
  const timer = setTimeout(fallBack, NOTIFICATION_DELAY_MS_MAX);
  try {
    await handle(push, { isRequired, show });
  } finally {
    clearTimeout(timer);
    await fallBack();
  }
}

const handle = (push: Push, display: Display) =>
  withDevice(async (device) => {
    try {
      if (push["@type"] === "PushVerification") {
        await update(push.pushSubscriptionId, { verificationCode: push.verificationCode });
        return await display.show(device.texts.enabled);
      }
      await announce(device, display);
      if (device.subscription) await extend(device.subscription.id).catch(() => undefined);
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      if (error.type === "signedOut" || error.type === "accountNotFound") await eraseAccounts();
      // The node may be in a network that the phone has left.
      else if (push["@type"] === "StateChange") await display.show(device.texts.newMail);
    }
  });

async function announce(device: Device, { isRequired, show }: Display): Promise<void> {
  const ask = <T>(method: string, args: object) => call<T>(method, { accountId: device.account, ...args });
  const read = (sinceState: string) => ask<Changes>("Email/changes", { sinceState });
  // If the changes are unknown, all unread mail counts as new.
  const changes = await collectChanges(device.state, read).catch((error) =>
    error.type === "cannotCalculateChanges" ? null : Promise.reject(error),
  );
  const inbox = await ask<{ ids: Id[] }>("Mailbox/query", { filter: { role: "inbox" } });
  const unread = await ask<{ ids: Id[] }>("Email/query", {
    filter: { inMailbox: inbox.ids[0], notKeyword: "$seen" },
    sort: [{ property: "receivedAt", isAscending: false }],
    limit: NOTIFICATIONS_MAX,
  });
  const ids = unread.ids.filter((id) => changes?.created.includes(id) ?? true).reverse();
  const got = await ask<{ list: EmailSummary[]; state: string }>("Email/get", {
    ids,
    properties: ["from", "subject"],
  });
  device.state = changes?.state ?? got.state;
  if (!isRequired && (await pages()).some(({ focused }) => focused)) return;
  for (const { id, from, subject } of got.list)
    await show(from?.[0]?.name || from?.[0]?.email || device.texts.unknownSender, subject ?? "", id);
}

/** An open page uses the same tag, so a message is announced once. */
const notify = (title: string, body = "", id?: Id) =>
  registration.showNotification(visible(title), {
    body: visible(body),
    tag: id ?? "mail",
    data: id,
    icon: "/icon-192.png",
  });

async function pages(): Promise<WindowClient[]> {
  const windows = await clients.matchAll({ type: "window", includeUncontrolled: true });
  return windows.filter(({ url }) => new URL(url).pathname === "/");
}

export async function openNotification(notification: Notification): Promise<void> {
  notification.close();
  // The id of an Email, or where a reminder leads.
  const data = (notification.data ?? "") as Id | { url: string };
  const url = typeof data === "string" ? `/#/mail/inbox/${encodeURIComponent(data)}` : data.url;
  const [page] = await pages();
  page?.postMessage({ open: url });
  await (page ? page.focus() : clients.openWindow(url));
}
