// This browser's JMAP push subscription (RFC 8620 section 7.2), for the page and the service worker.
import { JmapError } from "../jmap/errors";
import { request } from "../jmap/transport";
import type { Id, SetResponse } from "../jmap/types";
import { findRegistration, pushCache, readJson, writeJson } from "../offline/storage";

/** Exists while the user wants notifications on this device. */
export interface Device {
  account: Id;
  /** The cluster's VAPID key (RFC 9749). */
  key: string;
  /** In the user's language: the worker has no catalogue. */
  texts: { enabled: string; newMail: string; unknownSender: string };
  /** The Email state up to which new mail was announced. */
  state: string;
  subscription?: { id: Id; endpoint: string; key: string; createdAt: number };
}

export const DEVICE_PATH = "/push/device";
/** `InboxOnly` spares the browser pushes about drafts, sent mail and junk. */
const TYPES = ["EmailDelivery", "InboxOnly"];
/** The server sends its verification code once; after this time it counts as lost. */
export const VERIFICATION_MS_MAX = 60_000;

export async function call<T>(method: string, args: object): Promise<T> {
  const using = ["urn:ietf:params:jmap:core", "urn:ietf:params:jmap:mail"];
  const body = JSON.stringify({ using, methodCalls: [[method, args, "0"]] });
  const init = { method: "POST", headers: { "Content-Type": "application/json" }, body };
  const response = await request("/jmap/api", init, { repeatable: !("create" in args) });
  if (!response.ok) throw new JmapError("serverFail");
  const [[name, result]] = (await response.json()).methodResponses;
  if (name === "error") throw new JmapError(result.type, result.description);
  return result;
}

/** Runs `work` if notifications are on, and stores its changes. Tabs and the worker take turns. */
export async function withDevice(work: (device: Device) => Promise<unknown>): Promise<void> {
  await navigator.locks.request("push-device", async () => {
    const device = await readJson<Device>(DEVICE_PATH);
    if (!device) return;
    // Opened first, so that an erasure meanwhile is final.
    const cache = await caches.open(pushCache(device.account));
    await work(device).finally(() => writeJson(cache, DEVICE_PATH, device));
  });
}

export const update = (id: Id, changes: object) =>
  call("PushSubscription/set", { update: { [id]: changes } });

/** Asks for the longest life that the server grants. */
export const extend = (id: Id) => update(id, { expires: null });

export async function statusOf(id: Id): Promise<"verified" | "pending" | "gone"> {
  const { list } = await call<{ list: { verificationCode: string | null }[] }>("PushSubscription/get", {
    ids: [id],
  });
  if (list.length === 0) return "gone";
  return list[0].verificationCode ? "verified" : "pending";
}

/** Extends the subscription, or replaces one that has ended, was never verified, or has an old endpoint or key. */
export async function subscribe(device: Device): Promise<void> {
  const { pushManager } = (await findRegistration())!;
  const { subscription: old, key } = device;
  if (old?.key !== key) await (await pushManager.getSubscription())?.unsubscribe();
  const channel = await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: key });
  const { endpoint } = channel;
  if (old?.endpoint === endpoint && old.key === key) {
    const status = await statusOf(old.id);
    if (status === "verified") return void (await extend(old.id));
    if (status === "pending" && Date.now() - old.createdAt < VERIFICATION_MS_MAX) return;
  }
  const one = {
    deviceClientId: crypto.randomUUID(),
    url: endpoint,
    keys: channel.toJSON().keys,
    types: TYPES,
  };
  const set = await call<SetResponse>("PushSubscription/set", {
    create: { one },
    destroy: old ? [old.id] : [],
  });
  if (!set.created?.one) throw new JmapError(set.notCreated?.one.type ?? "serverFail");
  device.subscription = { id: set.created.one.id, endpoint, key, createdAt: Date.now() };
}
