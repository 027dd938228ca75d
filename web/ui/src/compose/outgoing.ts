// Messages between "Send" and the server's acceptance. They leave only while this page is open, so the user sees that they
// are under way, and the browser asks before the page is closed.
import { t } from "../text";
import { showToast } from "../ui/toasts.svelte";

const running = new Set<Promise<unknown>>();

export async function whileSending<T>(send: () => Promise<T>): Promise<T> {
  const ask = (event: Event) => event.preventDefault();
  addEventListener("beforeunload", ask);
  const hideNotice = showToast(t("compose.sending"), { seconds: 0 });
  const sending = send();
  running.add(sending);
  try {
    return await sending;
  } finally {
    running.delete(sending);
    removeEventListener("beforeunload", ask);
    hideNotice();
  }
}

/** Resolves when each message is accepted or refused. */
export async function allSent(): Promise<void> {
  while (running.size > 0) await Promise.allSettled(running);
}
