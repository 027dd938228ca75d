// Reads events from the node. `saving.ts` changes them.
import { CALENDARS, jmap, JmapError, type Id, type Invocation } from "../jmap/client";
import { calendars } from "./calendars.svelte";
import { addDays, addMs, dayOf } from "./days";
import {
  OCCURRENCES_MAX,
  OCCURRENCES_PER_REQUEST,
  RESULTS_MAX,
  RETRY_PAUSES_MS,
  SERIES_DAYS_PER_QUERY,
  SERIES_QUERIES_MAX,
} from "./limits";
import type { BusyPeriod, Calendar, CalendarEvent, Day, EventSummary } from "./types";
import { displayZone, wallTime } from "./zone";

export { CALENDARS };

type Property = Exclude<keyof CalendarEvent, "accountId" | "isUnexpanded">;

const SUMMARY: Property[] = [
  "baseEventId",
  "calendarIds",
  "title",
  "start",
  "duration",
  "showWithoutTime",
  "utcStart",
  "utcEnd",
  "status",
  "color",
  "privacy",
  "mayEdit",
  "ownStatus",
];
export const DETAILS: Property[] = [
  "uid",
  "description",
  "timeZone",
  "locations",
  "freeBusyStatus",
  "recurrenceId",
  "recurrenceRules",
  "alerts",
  "participants",
  "isOrigin",
  "version",
];

/** One call of a calendar method in an account. Throws `JmapError`. */
export function call<T>(accountId: Id, method: string, args: object, repeatable = false): Promise<T> {
  return jmap.call<T>(method, args, [CALENDARS], { account: accountId, repeatable });
}

/** Repeats `request` while no node answers or the cluster elects a leader, and reports each such attempt. */
export async function persist<T>(request: () => Promise<T>, onUnknown?: () => void): Promise<T> {
  for (let attempt = 0; ; attempt++) {
    try {
      return await request();
    } catch (error) {
      // The client has already repeated a request that only reads.
      const passing = onUnknown ? ["serverUnavailable", "unreachable"] : ["serverUnavailable"];
      if (!(error instanceof JmapError && passing.includes(error.type))) throw error;
      onUnknown?.();
      if (attempt === RETRY_PAUSES_MS.length) throw error;
      await new Promise((done) => setTimeout(done, RETRY_PAUSES_MS[attempt]));
    }
  }
}

/**
 * The events and occurrences that overlap a period, by start, with the properties `more` beside those of a summary.
 * They are of all visible calendars, or of those `among`. Throws `JmapError`.
 */
export async function eventsBetween<More extends Property = never>(
  start: Date,
  end: Date,
  more: More[] = [],
  among?: Calendar[],
): Promise<(EventSummary & Pick<CalendarEvent, More>)[]> {
  await calendars.ready();
  if (calendars.phase === "failed") throw new JmapError("unreachable");
  const period = { after: wallTime(start), before: wallTime(end) };
  const lists = byAccount(among ?? calendars.visible).map(([accountId, inCalendars]) =>
    find(accountId, { filter: { inCalendars, ...period }, expandRecurrences: true }, more, OCCURRENCES_MAX),
  );
  return (await Promise.all(lists)).flat().sort(byStart);
}

const OWN = ["recurrenceId", "description", "locations", "freeBusyStatus", "alerts", "participants"] as const;
export type Occurrence = EventSummary & Pick<CalendarEvent, (typeof OWN)[number]>;

/** The occurrences of a series before `end`; `null` if there are too many. Throws `JmapError`. */
export async function occurrencesOf(series: CalendarEvent, end: Day): Promise<Occurrence[] | null> {
  const found = new Map<Id, Occurrence>();
  const own = { uid: series.uid, inCalendars: Object.keys(series.calendarIds) };
  // An early occurrence may have been moved before the start.
  let day = addDays(dayOf(series.start), -366);
  for (let queries = 0; day < end; queries++) {
    if (queries === SERIES_QUERIES_MAX) return null;
    const next = [addDays(day, SERIES_DAYS_PER_QUERY), end].sort()[0];
    const query = {
      filter: { ...own, after: addMs(day, 0), before: addMs(next, 0) },
      expandRecurrences: true,
    };
    for (const one of await find(series.accountId, query, [...OWN], OCCURRENCES_MAX)) {
      if (one.isUnexpanded) return null;
      found.set(one.id, one);
    }
    day = next;
  }
  return [...found.values()];
}

export type Found = EventSummary & Pick<CalendarEvent, "locations" | "recurrenceRules">;

/** Events with these words in any readable calendar, by start. A series is found once. The latest are kept. */
export async function search(text: string): Promise<Found[]> {
  await calendars.ready();
  const readable = calendars.list.filter(({ myRights }) => myRights.mayReadItems);
  const sort = [{ property: "start", isAscending: false }];
  const lists = byAccount(readable).map(([accountId, inCalendars]) =>
    find(
      accountId,
      { filter: { inCalendars, text }, sort },
      ["locations", "recurrenceRules", "firstOccurrence"],
      RESULTS_MAX,
    ),
  );
  return (await Promise.all(lists)).flat().sort(byStart);
}

/** All properties as they are now; `undefined` if the event is gone. */
export async function details({
  accountId,
  id,
}: {
  accountId: Id;
  id: Id;
}): Promise<CalendarEvent | undefined> {
  const args = { ids: [id], timeZone: displayZone() };
  const properties: Property[] = [...SUMMARY, ...DETAILS, "webLinks", "firstOccurrence"];
  const { list } = await persist(() =>
    call<{ list: CalendarEvent[] }>(accountId, "CalendarEvent/get", { ...args, properties }),
  );
  return list.map((event) => ({ ...event, accountId })).at(0);
}

/** When somebody is busy; `null` if the node does not tell. */
export async function availability(email: string, start: Date, end: Date): Promise<BusyPeriod[] | null> {
  const [utcStart, utcEnd] = [start, end].map((time) => `${time.toISOString().slice(0, 19)}Z`);
  const args = { email, utcStart, utcEnd };
  return call<{ list: BusyPeriod[] }>(jmap.ownAccount, "Principal/getAvailability", args, true).then(
    ({ list }) => list,
    () => null,
  );
}

const byStart = (one: EventSummary, other: EventSummary) =>
  Date.parse(one.utcStart) - Date.parse(other.utcStart);

function byAccount(list: Calendar[]): [Id, Id[]][] {
  const ids = new Map<Id, Id[]>();
  for (const { accountId, id } of list) ids.set(accountId, [...(ids.get(accountId) ?? []), id]);
  return [...ids];
}

async function find<More extends Property>(accountId: Id, query: object, more: More[], most: number) {
  type Event = EventSummary & Pick<CalendarEvent, More>;
  const core = jmap.session.capabilities["urn:ietf:params:jmap:core"] as { maxObjectsInGet?: number };
  const limit = Math.min(most, OCCURRENCES_PER_REQUEST, core.maxObjectsInGet ?? most);
  const timeZone = displayZone();
  const ids = { resultOf: "query", name: "CalendarEvent/query", path: "/ids" };
  const found = new Map<Id, Event>();
  for (let position = 0; position < most;) {
    const calls: Invocation<object>[] = [
      [
        "CalendarEvent/query",
        { sort: [{ property: "start" }], ...query, timeZone, position, limit },
        "query",
      ],
      ["CalendarEvent/get", { "#ids": ids, properties: [...SUMMARY, ...more], timeZone }, "get"],
    ];
    const responses = await persist(() => batch(accountId, calls));
    const page = responses[0][1] as { ids: Id[]; limit?: number; notExpanded?: Id[] };
    for (const event of (responses[1][1] as { list: Event[] }).list)
      found.set(event.id, {
        ...event,
        accountId,
        ...(page.notExpanded?.includes(event.id) && { isUnexpanded: true }),
      });
    if (page.ids.length === 0 || page.ids.length < (page.limit ?? limit)) break;
    position += page.ids.length;
  }
  return [...found.values()];
}

async function batch(accountId: Id, calls: Invocation<object>[]): Promise<Invocation[]> {
  const responses = await jmap.batch(calls, { using: [CALENDARS], account: accountId });
  const failed = responses.find(([name]) => name === "error")?.[1] as JmapError | undefined;
  if (failed) throw new JmapError(failed.type, failed.description);
  return responses;
}
