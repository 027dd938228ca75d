// Installs the service worker, once the page has what it needs itself.

const DELAY_MS = 3_000;
const PATH = "/sw.js";

/** Not in TypeScript's library yet. */
export interface TrustedTypes {
  createPolicy(name: string, rules: object): { createScriptURL(path: string): string };
}

export function installWorker(): void {
  if (!("serviceWorker" in navigator) || !import.meta.env.PROD) return;
  const { serviceWorker } = navigator;
  // A click on a notification.
  serviceWorker.onmessage = ({ data }) => location.assign(data.open);
  // A new worker has not seen which files this page needed.
  serviceWorker.oncontrollerchange = () => {
    const loaded = performance.getEntriesByType("resource").map(({ name }) => new URL(name).pathname);
    serviceWorker.controller?.postMessage({ loaded });
  };
  setTimeout(() => void register().catch(() => undefined), DELAY_MS);
}

/** Starts offline copies and push once there is a worker; returns the function that stops them. */
export function followDevice(): () => void {
  let isStopped = false;
  let stop: (() => void) | undefined;
  void navigator.serviceWorker?.ready.then(async () => {
    const { startUpkeep } = await import("./upkeep");
    if (!isStopped) stop = startUpkeep();
  });
  return () => {
    isStopped = true;
    stop?.();
  };
}

/** Fails where the certificate of the node is not trusted. */
async function register(): Promise<void> {
  const { trustedTypes } = window as { trustedTypes?: TrustedTypes };
  const policy = trustedTypes?.createPolicy("service-worker", { createScriptURL: () => PATH });
  await navigator.serviceWorker.register(policy?.createScriptURL("") ?? PATH);
}
