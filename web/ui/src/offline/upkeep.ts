// Keeps the offline copies and the push subscription up to date while the page is open.
import { jmap, JmapError } from "../jmap/client";
import { renewPush } from "../push/page";
import { copyNewest } from "./copying";

/** The user's own requests go first, and a burst of changes is copied once. */
const COPY_DELAY_MS = 2_000;
/** A damaged message fails every time. */
const RETRY_MS_MAX = 600_000;
/** Well within a subscription's 7 days, and soon after a new password has ended it. */
const RENEWAL_MS = 3_600_000;

let isStarted = false;
let timer: ReturnType<typeof setTimeout> | undefined;
/** The delay that `timer` was set with. */
let planned = Infinity;

/** Copies what is missing, and tries again with growing delays until nothing is. */
export const copySoon = (): void => copyAfter(COPY_DELAY_MS);

function copyAfter(delay: number): void {
  if (!isStarted || planned <= delay) return;
  clearTimeout(timer);
  planned = delay;
  timer = setTimeout(() => {
    // A change during the run needs another one.
    planned = Infinity;
    copyNewest().catch((error: unknown) => {
      const isSignedOut = error instanceof JmapError && error.type === "signedOut";
      if (!isSignedOut) copyAfter(Math.min(2 * delay, RETRY_MS_MAX));
    });
  }, delay);
}

/** Runs until the returned function is called. */
export function startUpkeep(): () => void {
  isStarted = true;
  const renew = () => void renewPush().catch(() => undefined);
  const renewal = setInterval(renew, RENEWAL_MS);
  const stops = [
    // `onEmailChanges` would stay silent when the page fails to read the changes.
    jmap.onChange((changed) => "Email" in changed && copySoon()),
    jmap.onConnection((connection) => {
      if (connection !== "connected") return;
      copySoon();
      renew();
    }),
  ];
  return () => {
    stops.forEach((stop) => stop());
    clearTimeout(timer);
    clearInterval(renewal);
    [isStarted, planned] = [false, Infinity];
  };
}
