// What the user's calendars have of an invitation: the node's verdict, the stored event, and the other events of its day.
import { calendars } from "../calendar/calendars.svelte";
import { call, details, eventsBetween } from "../calendar/server";
import type { CalendarEvent } from "../calendar/types";
import { jmap, type Id } from "../jmap/client";
import { entriesOf, periodOf, type DayEvent, type Entry } from "./conflicts";
import type { Invitation } from "./invitation";
import { inspect, type Verdict } from "./verdict";

export interface Schedule {
  /** None for an attached message. */
  verdict?: Verdict;
  /** The event as the calendar has it. */
  stored?: CalendarEvent;
  entries: Entry[];
}

/** An invitation in a shared mail account is not the user's. */
export const usesCalendar = (): boolean => !jmap.isShared;

/** `emailId` is `null` for an attached message. Throws `JmapError`. */
export async function readSchedule(emailId: Id | null, invitation: Invitation): Promise<Schedule> {
  const accountId = jmap.ownAccount;
  const [verdict, events] = await Promise.all([
    emailId === null ? undefined : inspect(emailId),
    eventsAround(invitation),
  ]);

  const id = verdict ? verdict.eventId : await findByUid(invitation, events);
  const stored = id ? await details({ accountId, id }) : undefined;
  return { verdict, stored, entries: entriesOf(invitation, events, accountId) };
}

async function eventsAround(invitation: Invitation): Promise<DayEvent[]> {
  await calendars.ready();
  // A hidden calendar takes the user's time too, and a subscription never does.
  const among = calendars.list.filter(
    (one) => !one.subscription && (one.accountId === jmap.ownAccount || calendars.visible.includes(one)),
  );
  const { start, end } = periodOf(invitation);
  return eventsBetween(start, end, ["uid", "participants", "freeBusyStatus"], among);
}

async function findByUid({ uid, repeats }: Invitation, events: DayEvent[]): Promise<Id | undefined> {
  if (!uid) return undefined;
  // One occurrence may have another answer than its series.
  const occurrence = events.find((event) => event.uid === uid && event.accountId === jmap.ownAccount);
  if (occurrence && !repeats) return occurrence.id;

  const query = { filter: { uid }, limit: 1 };
  const { ids } = await call<{ ids: Id[] }>(jmap.ownAccount, "CalendarEvent/query", query);
  return ids.at(0);
}
