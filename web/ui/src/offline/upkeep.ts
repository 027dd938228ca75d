// Keeps the offline copies and the push subscription up to date while the page is open.
import { jmap } from "../jmap/client";
import { onEmailChanges } from "../mail/sync.svelte";
import { renewPush } from "../push/page";
import { copyNewest } from "./copying";

/** The user's own requests go first, and a burst of changes is copied once. */
const COPY_DELAY_MS = 2_000;
/** Well within a subscription's 7 days, and soon after a new password has ended it. */
const RENEWAL_MS = 3_600_000;

/** Runs until the returned function is called. What fails is retried by the next change or connection. */
export function startUpkeep(): () => void {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const copySoon = () => {
    timer ??= setTimeout(() => {
      timer = undefined;
      copyNewest().catch(() => undefined);
    }, COPY_DELAY_MS);
  };
  const renew = () => void renewPush().catch(() => undefined);
  const renewal = setInterval(renew, RENEWAL_MS);
  const stops = [
    onEmailChanges(copySoon),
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
  };
}
