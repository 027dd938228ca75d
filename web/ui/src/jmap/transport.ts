// HTTP requests to whichever node answers. Requests that may run twice are repeated while no node does.
import { cookieSettled } from "./cookie";
import { JmapError } from "./errors";

/** Pauses between attempts in ms; a leader that died is replaced within a few seconds. */
const PAUSES_MS = [200, 500, 1000, 2000, 3000, 5000, 5000, 5000];

export interface Attempts {
  /** Whether the request has the same effect when it arrives twice. */
  repeatable: boolean;
  signal?: AbortSignal;
  /** Reports whether the node answered. */
  reached?: (ok: boolean) => void;
  /** Pause in ms; tests replace it. */
  pause?: (ms: number) => Promise<void>;
}

const sleep = (ms: number) => new Promise<void>((done) => setTimeout(done, ms));

/** Sends a request; throws `unreachable` when no node answered, `signedOut` when the login has ended. */
export async function request(url: string, init: RequestInit, attempts: Attempts): Promise<Response> {
  const pause = attempts.pause ?? sleep;
  for (let attempt = 0; ; attempt++) {
    const send = () => once(url, { ...init, signal: attempts.signal });
    let response = await send();
    if (response?.status === 401) {
      // The node has carried out nothing, and the browser may have a new cookie by now.
      await cookieSettled();
      response = await send();
    }
    attempts.reached?.(response !== null);
    if (response?.status === 401) throw new JmapError("signedOut");
    if (response) return response;
    if (!attempts.repeatable || attempt >= PAUSES_MS.length) throw new JmapError("unreachable");
    // Jitter keeps the pages of a dead node from arriving at another one at once.
    await pause(PAUSES_MS[attempt] * (0.5 + Math.random() / 2));
  }
}

/** `null` when there was no answer, or one that says to come back later. */
async function once(url: string, init: RequestInit): Promise<Response | null> {
  try {
    const response = await fetch(url, init);
    return [429, 502, 503, 504].includes(response.status) ? null : response;
  } catch (error) {
    if (init.signal?.aborted) throw error;
    return null;
  }
}
