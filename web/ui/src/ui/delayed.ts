// Changes that wait while their notice offers "Undo", because the server could not take them back.
import { t } from "../text";
import { showToast } from "./toasts.svelte";

const UNDO_SECONDS = 10;
/** Each starts its change, unless that is under way. */
const waiting = new Set<() => Promise<void>>();

/** Makes the changes now, and resolves when they are done. */
export async function finishDelayed(): Promise<void> {
  await Promise.allSettled([...waiting].map((start) => start()));
}

export function unlessUndone(text: string, change: () => Promise<void>, undone: () => void): void {
  let running: Promise<void> | undefined;
  const start = () => {
    clearTimeout(timer);
    closeNotice();
    return (running ??= change().finally(end));
  };
  const end = () => {
    clearTimeout(timer);
    waiting.delete(start);
    removeEventListener("beforeunload", ask);
    document.removeEventListener("visibilitychange", start);
  };
  const ask = (event: Event) => {
    event.preventDefault();
    void start();
  };
  const run = () => {
    if (running) return;
    end();
    undone();
  };
  const closeNotice = showToast(text, { action: { label: t("ui.undo"), run }, seconds: 0 });
  const timer: ReturnType<typeof setTimeout> = setTimeout(start, UNDO_SECONDS * 1000);
  waiting.add(start);
  addEventListener("beforeunload", ask);
  // Phones end hidden pages without asking.
  document.addEventListener("visibilitychange", start);
}
