// The JMAP client of the page: it shows one account, and is authenticated by the session cookie.
import { JmapError } from "./errors";
import { followEvents, type StateChanges } from "./events";
import { request } from "./transport";
import type { Id, Invocation, Session } from "./types";
import { upload } from "./upload";

export { JmapError } from "./errors";
export type * from "./types";

const MAIL = "urn:ietf:params:jmap:mail";
const USING = [
  "urn:ietf:params:jmap:core",
  MAIL,
  "urn:ietf:params:jmap:submission",
  "urn:ietf:params:jmap:vacationresponse",
];

/** RFC 9610. */
export const CONTACTS = "urn:ietf:params:jmap:contacts";
export const CALENDARS = "urn:ietf:params:jmap:calendars";

/** The shared account that the URL names. Another account is another page load, so no state mixes two of them. */
export const requestedAccount = (): Id | null => new URLSearchParams(location.search).get("account");

/** `reconnecting`: the last request or the event stream found no node. */
export type Connection = "connected" | "reconnecting" | "signedOut";

export interface CallOptions {
  using?: string[];
  /** By default the shown account for mail, and the own one for everything else. */
  account?: Id;
  /** The calls change something, but twice has the same effect as once (keywords, mailboxIds by their values). */
  repeatable?: boolean;
  signal?: AbortSignal;
}

type Changed = (changed: StateChanges) => void;

export class JmapClient {
  account: Id = "";
  session!: Session;
  #listeners = new Set<Changed>();
  #connectionListeners = new Set<(connection: Connection) => void>();
  #connection: Connection = "connected";
  #stop?: () => void;
  /** The last `sessionState` for which the session was read again. */
  #sessionState = "";

  get ownAccount(): Id {
    return this.session?.primaryAccounts[MAIL] ?? this.account;
  }

  /** Whether the shown account is another user's. */
  get isShared(): boolean {
    return this.account !== this.ownAccount;
  }

  /** The session also lists accounts that share only calendars. */
  hasMail(account: Id): boolean {
    return MAIL in (this.session.accounts[account]?.accountCapabilities ?? {});
  }

  /** For the user's own account, whichever is shown: drafts and sent mail are there. */
  readonly own: Pick<JmapClient, "call" | "batch" | "blobUrl"> = {
    call: (method, args, using, options) =>
      this.call(method, args, using, { ...options, account: this.ownAccount }),
    batch: (calls, options) => this.batch(calls, { ...options, account: this.ownAccount }),
    blobUrl: (blobId, name, type, inline) => this.blobUrl(blobId, name, type, inline, this.ownAccount),
  };

  /** Reads the session resource and follows its account. Throws `signedOut` without a login. */
  async connect(): Promise<void> {
    this.session = await this.#readSession();
    const requested = requestedAccount();
    this.account = requested && this.hasMail(requested) ? requested : this.ownAccount;
    this.#setConnection("connected");
    this.#stop?.();
    this.#stop = followEvents({
      account: this.account,
      ownAccount: this.ownAccount,
      url: "/jmap/events?types=*&closeafter=no&ping=25",
      changed: (changes) => this.#listeners.forEach((listener) => listener(changes)),
      connected: (open) => (open ? this.#setConnection("connected") : this.#probe()),
    });
  }

  async #readSession(): Promise<Session> {
    const response = await request("/jmap/session", {}, this.#attempts(true));
    if (!response.ok) throw new JmapError("unreachable", await response.text());
    return (await response.json()) as Session;
  }

  /** Reports the type `Session` as changed once it is read again, as after an account was shared or taken back. */
  async #followSession(state: string | undefined): Promise<void> {
    if (!state || state === this.session?.state || state === this.#sessionState) return;
    this.#sessionState = state;
    const session = await this.#readSession();
    // Somebody else has logged in, in another tab: drafts of this one must not go to that account.
    if (session.primaryAccounts[MAIL] !== this.ownAccount) return;
    this.session = session;
    this.#listeners.forEach((listener) => listener({ Session: state }));
  }

  disconnect(): void {
    this.#stop?.();
    this.#stop = undefined;
  }

  /** One call; adds `accountId`. Throws the error that the method returned. */
  async call<T>(method: string, args: object, using?: string[], options: CallOptions = {}): Promise<T> {
    const [response] = await this.batch([[method, args, "0"]], { using, ...options });
    if (response[0] === "error") throw new JmapError(response[1].type, response[1].description);
    return response[1] as T;
  }

  /** Several calls in one request, which may refer to each other; adds `accountId`. Errors of methods are in the result. */
  async batch(calls: Invocation<object>[], options: CallOptions = {}): Promise<Invocation[]> {
    const accountFor = (name: string) => options.account ?? (isOfMail(name) ? this.account : this.ownAccount);
    const methodCalls = calls.map(([name, args, id]) => [name, { accountId: accountFor(name), ...args }, id]);
    const using = [...new Set([...USING, ...(options.using ?? [])])];
    const init = {
      method: "POST",
      headers: { "Content-Type": "application/json" },
      body: JSON.stringify({ using, methodCalls }),
    };
    const repeatable = options.repeatable || calls.every(([name]) => onlyReads(name));
    const response = await this.#watchLogin(
      request("/jmap/api", init, this.#attempts(repeatable, options.signal)),
    );
    const body = await response.json().catch(() => ({}));
    if (!response.ok) throw new JmapError(shortType(body.type), body.detail ?? response.statusText);
    this.#followSession(body.sessionState).catch(() => (this.#sessionState = ""));
    return body.methodResponses as Invocation[];
  }

  /** Stores a blob, which is valid in shared accounts too; `progress` gets bytes sent and bytes in all. */
  upload(file: Blob, progress: (sent: number, total: number) => void, signal?: AbortSignal) {
    return upload(`/jmap/upload/${encodeURIComponent(this.ownAccount)}`, file, progress, signal);
  }

  /** Where a blob can be downloaded. With `inline` the node lets the browser show types that are safe. */
  blobUrl(blobId: Id, name: string, type: string, inline = false, account = this.account): string {
    const path = [account, blobId, name || "file"].map(encodeURIComponent).join("/");
    return `/jmap/download/${path}?accept=${encodeURIComponent(type)}${inline ? "&inline=1" : ""}`;
  }

  /** Calls `listener` with the types that changed, until the returned function is called. */
  onChange(listener: Changed): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  onConnection(listener: (connection: Connection) => void): () => void {
    this.#connectionListeners.add(listener);
    listener(this.#connection);
    return () => this.#connectionListeners.delete(listener);
  }

  /** Finds out whether the event stream ended with its node, or with the login. */
  #probe(): void {
    this.#setConnection("reconnecting");
    this.batch([["Core/echo", {}, "0"]]).catch(() => undefined);
  }

  #attempts(repeatable: boolean, signal?: AbortSignal) {
    const reached = (ok: boolean) => this.#setConnection(ok ? "connected" : "reconnecting");
    return { repeatable, signal, reached };
  }

  async #watchLogin(response: Promise<Response>): Promise<Response> {
    try {
      return await response;
    } catch (error) {
      if (error instanceof JmapError && error.type === "signedOut") this.#setConnection("signedOut");
      throw error;
    }
  }

  #setConnection(connection: Connection): void {
    if (connection === this.#connection) return;
    this.#connection = connection;
    this.#connectionListeners.forEach((listener) => listener(connection));
  }
}

const isOfMail = (method: string) =>
  /^(Mailbox|Thread|Email|SearchSnippet|AttachmentMatch|Blob)\//.test(method);
const onlyReads = (method: string) => /\/(get|changes|query|queryChanges|parse|echo)$/.test(method);

/** `urn:ietf:params:jmap:error:limit` → `limit`. */
const shortType = (type: unknown) => (typeof type === "string" ? type.split(":").pop()! : "serverFail");

export const jmap = new JmapClient();
