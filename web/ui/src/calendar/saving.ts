// Creates, changes and deletes events so that a request may be repeated after a failover.
// A creation names its uid, and a change the version that it is for: neither can take effect twice.
import { JmapError, type Id, type SetResponse } from "../jmap/client";
import { calendars, keyOf } from "./calendars.svelte";
import { DAY_MS } from "./days";
import { formOf, instantsOf, type Form } from "./editor/form";
import { creationOf, isEqual, patchOf, showsChange } from "./editor/patch";
import { REBASES_MAX } from "./limits";
import { call, details, DETAILS, eventsBetween, persist } from "./server";
import { t, type TextKey } from "./text";
import type { CalendarEvent, Range } from "./types";

/** By event, what requests with an unknown outcome were to save. It may be the user who repeats them. */
const unsure = new Map<string, Map<Form, Range>>();
/** What the first attempt to create each uid sent. */
const attempted = new Map<string, string>();

const STALE = ["versionMismatch", "notFound"];
const REASONS: Record<string, TextKey> = {
  unreachable: "calendar.error.unreachable",
  serverUnavailable: "calendar.error.unreachable",
  signedOut: "login.ended",
  notFound: "calendar.gone",
  accountNotFound: "calendar.error.unshared",
  versionMismatch: "calendar.error.changed",
  forbidden: "calendar.error.forbidden",
  accountReadOnly: "calendar.error.forbidden",
  overQuota: "calendar.error.quota",
  tooLarge: "calendar.error.tooLarge",
};

export function reasonOf(error: unknown): string {
  if (!(error instanceof JmapError)) throw error;
  if (Object.hasOwn(REASONS, error.type)) return t(REASONS[error.type]);
  return t("calendar.error.other", { reason: error.description || error.type });
}

/** Whether the request that failed may have taken effect. */
export const isUnsure = (error: unknown): boolean =>
  error instanceof JmapError && ["unreachable", "serverUnavailable"].includes(error.type);

export const isOccurrence = (event: CalendarEvent): boolean =>
  Boolean(event.baseEventId && event.recurrenceId);

/** Returns the error of the one object in `args`, if any. */
function set(accountId: Id, args: object, onUnknown = () => {}) {
  return persist(async () => {
    const all = { ...args, sendSchedulingMessages: true };
    const { notCreated, notUpdated, notDestroyed } = await call<SetResponse>(
      accountId,
      "CalendarEvent/set",
      all,
    );
    const refusal = Object.values({ ...notCreated, ...notUpdated, ...notDestroyed }).at(0);
    if (refusal?.type === "serverUnavailable") throw new JmapError(refusal.type);
    return refusal as { type: string; description?: string; existingId?: Id } | undefined;
  }, onUnknown);
}

/** Throws `JmapError`. */
export async function create(form: Form, uid: string): Promise<void> {
  const { accountId } = form.calendar;
  const first = attempted.get(uid) ?? JSON.stringify(form);
  const isAsFirst = first === JSON.stringify(form);
  attempted.set(uid, isAsFirst ? first : "");
  const refusal = await set(accountId, { create: { new: creationOf(form, uid) } });
  if (refusal && refusal.type !== "alreadyExists") throw new JmapError(refusal.type, refusal.description);
  // An earlier attempt arrived after all, and the user has typed more since.
  const existing =
    refusal?.existingId && !isAsFirst && (await details({ accountId, id: refusal.existingId }));
  if (existing) await update(existing, form, "all");
  attempted.delete(uid);
}

/** Applies the difference between `event` and `after`, also if others changed it meanwhile. Throws `JmapError`. */
export async function update(
  event: CalendarEvent,
  after: Form,
  range: Range,
  before = formOf(event),
): Promise<void> {
  const key = keyOf(event);
  let current: CalendarEvent | undefined = event;
  for (let attempt = 0; current && attempt <= REBASES_MAX; attempt++) {
    const patch = patchOf(before, after, current);
    if (Object.keys(patch).length === 0) return;
    const args = { update: { [event.id]: patch }, ...scopeOf(current, range) };
    const refusal = await set(event.accountId, args, () =>
      unsure.set(key, (unsure.get(key) ?? new Map<Form, Range>()).set(after, range)),
    );
    if (refusal && !STALE.includes(refusal.type)) throw new JmapError(refusal.type, refusal.description);
    const attempts = [...(unsure.get(key) ?? [])];
    const earlier = attempts.filter(([form]) => !isEqual(form, after)).reverse();
    // Only a split makes another uid.
    const uid = attempts.some(([, range]) => range === "following") ? null : event.uid;
    // The user may have taken back a part of an earlier attempt.
    const isFinal = (found: CalendarEvent) =>
      earlier.every(([sent]) => showsChange(formOf(found), sent, after));
    if (!refusal || (unsure.has(key) && (await showing(uid, before, after)).some(isFinal)))
      return void unsure.delete(key);
    // An earlier attempt arrived after all, and the user has typed more since.
    for (const [sent] of earlier) {
      const found = await showing(uid, before, sent);
      if (found.length !== 1) continue;
      // If it keeps its id, the attempt must not be found again.
      if (keyOf(found[0]) === key) unsure.delete(key);
      await update(found[0], after, range, sent);
      return void unsure.delete(key);
    }
    current = await details(event);
    // A series moves by a difference, which must be the one that the user saw, and only once.
    const movesSeries = "start" in patch && range !== "this" && isOccurrence(event);
    if (current && movesSeries && (unsure.has(key) || !isEqual(formOf(current).times, before.times))) break;
  }
  throw new JmapError(current ? "versionMismatch" : "notFound");
}

/** Throws `JmapError`. An event that is gone already counts as deleted. */
export async function destroy(event: CalendarEvent, range: Range): Promise<void> {
  let current: CalendarEvent | undefined = event;
  for (let attempt = 0; current; attempt++) {
    const refusal = await set(event.accountId, { destroy: [event.id], ...scopeOf(current, range) });
    if (!refusal || refusal.type === "notFound") return;
    if (refusal.type !== "versionMismatch" || attempt === REBASES_MAX)
      throw new JmapError(refusal.type, refusal.description);
    current = await details(event);
  }
}

const scopeOf = (event: CalendarEvent, range: Range) => ({
  ifVersion: { [event.id]: event.version },
  ...(isOccurrence(event) && { range }),
});

/** Looks where the event would be now: moving or splitting a series changes the ids of its occurrences. */
async function showing(uid: string | null, before: Form, after: Form): Promise<CalendarEvent[]> {
  const start = instantsOf(after.times)[0].getTime();
  const among = calendars.list.filter((calendar) => keyOf(calendar) === keyOf(after.calendar));
  const found = await eventsBetween(new Date(start - DAY_MS), new Date(start + DAY_MS), DETAILS, among);
  return found.filter((event) => (!uid || event.uid === uid) && showsChange(formOf(event), before, after));
}
