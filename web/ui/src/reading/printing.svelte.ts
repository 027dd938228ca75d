// While the page is printed, messages show all addresses, their quotes, and a copy of their HTML that can span pages.
import { flushSync } from "svelte";

/** After this, printing starts without the frames and images that are still loading. */
const WAIT_MS_MAX = 10_000;
const POLL_MS = 50;

export const printing = $state({ isActive: false });

function prepare(): void {
  flushSync(() => (printing.isActive = true));
}
addEventListener("beforeprint", prepare);
addEventListener("afterprint", () => (printing.isActive = false));

function isLoading(): boolean {
  return [...document.querySelectorAll("[data-paper]")].some(
    ({ shadowRoot }) =>
      !shadowRoot || [...shadowRoot.querySelectorAll("img")].some((image) => !image.complete),
  );
}

/** Unlike the browser's own command, this can wait for images. */
export async function print(): Promise<void> {
  prepare();
  for (let waited = 0; waited < WAIT_MS_MAX && isLoading(); waited += POLL_MS)
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  window.print();
}
