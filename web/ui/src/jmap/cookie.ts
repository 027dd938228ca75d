// A new password ends every session, and its response brings the cookie of a new one. Requests that all tabs of this browser send in
// between are refused although nobody is logged out.

const LOCK = "mail-session-cookie";

/** Runs a request that replaces the session cookie. */
export async function replacingCookie<T>(run: () => Promise<T>): Promise<T> {
  return await (navigator.locks ? navigator.locks.request(LOCK, run) : run());
}

/** Waits until no tab is replacing the session cookie. */
export async function cookieSettled(): Promise<void> {
  await navigator.locks?.request(LOCK, { mode: "shared" }, () => undefined);
}
