// State changes from the server (RFC 8620 section 7.3). Of all tabs of a browser one holds the EventSource, because HTTP/1.1 allows
// six connections per host; it passes the changes to the others.

/** New states by type. An empty state means that changes may have been missed: ask the server. */
export type StateChanges = Record<string, string>;

export interface EventsOptions {
  account: string;
  ownAccount?: string;
  url: string;
  changed: (changes: StateChanges) => void;
  /** Whether the stream is open; reported in the tab that holds it. */
  connected: (open: boolean) => void;
}

const UNKNOWN: StateChanges = { Mailbox: "", Email: "", Thread: "" };
const REOPEN_MS_MAX = 15_000;
/** The server sends a ping every 25 s; a connection without any was cut on its way. */
const SILENCE_MS_MAX = 40_000;

/** Follows the account until the returned function is called. */
export function followEvents(options: EventsOptions): () => void {
  const name = `mail-events-${options.account}`;
  const stop = new AbortController();
  const channel = typeof BroadcastChannel === "undefined" ? undefined : new BroadcastChannel(name);
  if (channel) channel.onmessage = (event) => options.changed(event.data as StateChanges);
  const tell = (changes: StateChanges) => {
    options.changed(changes);
    channel?.postMessage(changes);
  };
  const hold = () =>
    new Promise<void>((done) => {
      const close = openStream(options, tell);
      stop.signal.addEventListener("abort", () => (close(), done()));
    });
  if (navigator.locks) {
    navigator.locks.request(name, { signal: stop.signal }, hold).catch(() => undefined);
  } else {
    void hold();
  }
  return () => {
    stop.abort();
    channel?.close();
  };
}

/** Mail is the shown account's, all else the user's own. Changed mail of other accounts is the type `Elsewhere`. */
function concerning(
  { account, ownAccount }: EventsOptions,
  changed: Record<string, StateChanges>,
): StateChanges {
  const own = Object.entries(changed[ownAccount ?? account] ?? {}).filter(([type]) => !(type in UNKNOWN));
  const isElsewhere = Object.keys(changed).some((id) => id !== account);
  return { ...Object.fromEntries(own), ...changed[account], ...(isElsewhere && { Elsewhere: "" }) };
}

function openStream(options: EventsOptions, tell: (changes: StateChanges) => void): () => void {
  let source: EventSource;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let failures = 0;
  let silence: ReturnType<typeof setTimeout> | undefined;
  const heard = () => {
    clearTimeout(silence);
    silence = setTimeout(() => {
      options.connected(false);
      source.close();
      open();
    }, SILENCE_MS_MAX);
  };
  const open = () => {
    clearTimeout(timer);
    source = new EventSource(options.url);
    heard();
    source.addEventListener("ping", heard);
    source.onopen = () => {
      heard();
      options.connected(true);
      tell(UNKNOWN);
      failures = 0;
    };
    source.addEventListener("state", (event) => {
      heard();
      tell(concerning(options, JSON.parse((event as MessageEvent<string>).data).changed ?? {}));
    });
    source.onerror = () => {
      options.connected(false);
      // By itself the browser would wait for some seconds, and give up after a response such as 503.
      source.close();
      clearTimeout(timer);
      timer = setTimeout(open, Math.min(REOPEN_MS_MAX, 500 * 2 ** failures++) * (0.5 + Math.random() / 2));
    };
  };
  open();
  return () => {
    clearTimeout(timer);
    clearTimeout(silence);
    source.close();
  };
}
