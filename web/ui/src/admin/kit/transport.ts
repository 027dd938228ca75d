// Requests to whichever node answers. A change keeps its idempotency key through all attempts, so it is made once.
import { t } from "./text";

/** Pauses between attempts; together they outlast the election after a node's death. */
const CHANGE_PAUSES_MS = [200, 500, 1000, 2000, 3000, 5000, 5000];
/** A read gives up sooner, so that the screen can say that it is out of date. */
const READ_PAUSES_MS = [200, 500, 1000, 2000];
/** A machine that loses power resets no connection. */
const TIMEOUT_MS = { read: 30_000, change: 120_000 };
/** The end of an error that points users of the command line to a listing. */
const COMMAND_HINT = /[,;] see: mailnode .*$/;

export class ApiError extends Error {
  /** `status` is 0 without a response. `kind` is the last part of the problem's type, `code` its cause. */
  constructor(
    readonly status: number,
    readonly kind: string,
    message: string,
    readonly code = kind,
    readonly remedy = "",
  ) {
    super(message);
  }
}

/** Called after every successful change. */
export const changeListeners = new Set<() => unknown>();
/** Set by the session. `confirm` resolves to whether the user has proved their identity again. */
export const hooks = { confirm: async () => false, signedOut() {} };

export interface Request {
  /** Bytes, or a value that is sent as JSON. */
  body?: unknown;
  headers?: Record<string, string>;
  signal?: AbortSignal;
}

/** Resolves to `null` for a response without a body, which includes the replay of a change. */
export async function send<T>(
  method: string,
  url: string,
  { body, headers, signal }: Request = {},
): Promise<T> {
  const isChange = method !== "GET";
  const isBytes = body instanceof Blob || body instanceof ArrayBuffer || ArrayBuffer.isView(body);
  const init = {
    method,
    signal,
    body: isBytes ? (body as BodyInit) : JSON.stringify(body),
    headers: {
      ...(isChange && {
        "Content-Type": isBytes ? "application/octet-stream" : "application/json",
        "Idempotency-Key": crypto.randomUUID(),
      }),
      ...headers,
    },
  };
  let result = await repeat(url, init);
  if (result instanceof ApiError && result.kind === "confirmation-required") {
    if (!(await hooks.confirm())) throw new ApiError(403, result.kind, t("unconfirmed"));
    result = await repeat(url, init);
  }
  if (result instanceof ApiError) {
    if (result.status === 401) hooks.signedOut();
    throw result;
  }
  if (isChange) for (const listener of changeListeners) listener();
  return result as T;
}

async function repeat(url: string, init: RequestInit): Promise<unknown> {
  const isRead = init.method === "GET";
  const pauses = isRead ? READ_PAUSES_MS : CHANGE_PAUSES_MS;
  for (let attempt = 0; ; attempt++) {
    const result = await once(url, init, isRead ? TIMEOUT_MS.read : TIMEOUT_MS.change);
    if (!(result instanceof ApiError) || ![0, 502, 503, 504].includes(result.status)) return result;
    if (attempt === pauses.length) {
      if (!isRead) result.message = `${result.message.replace(/\.$/, "")}. ${t("unknownOutcome")}`;
      return result;
    }
    await new Promise((done) => setTimeout(done, pauses[attempt]));
  }
}

/** The response's body, or an `ApiError`. */
async function once(url: string, init: RequestInit, timeoutMs: number): Promise<unknown> {
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    const response = await fetch(url, {
      ...init,
      signal: init.signal ? AbortSignal.any([init.signal, timeout]) : timeout,
    });
    const { ok, status } = response;
    if (ok) return status === 204 ? null : await response.json();
    const problem = await response.json().catch(() => null);
    return new ApiError(
      status,
      problem?.type?.split(":").at(-1) ?? "",
      problem?.detail?.replace(COMMAND_HINT, "") ?? t("status", { status }),
      problem?.code,
      problem?.remedy ?? "",
    );
  } catch {
    init.signal?.throwIfAborted();
    return new ApiError(0, "unreachable", t("unreachable"));
  }
}
