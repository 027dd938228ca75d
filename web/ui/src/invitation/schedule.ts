// What the user's calendars know about an invitation: the answer, and the other events of its day.
import { ownAnswer } from "../calendar/attendance";
import { calendarAccounts, calendars } from "../calendar/calendars.svelte";
import { call, details, eventsBetween } from "../calendar/server";
import type { Day } from "../calendar/types";
import { jmap, type Id } from "../jmap/client";
import { dayOf, entriesOf, periodOf, spanOf, type DayEvent, type Entry } from "./conflicts";
import type { Answer, Invitation } from "./invitation";

export interface Schedule {
  entries: Entry[];
  /** Where the calendar has the event, which may have moved since the message. */
  day: Day;
  /** The event as the calendar has it. */
  stored?: DayEvent;
  /** `null` while unanswered; `undefined` if the calendar lacks the event, or the user in it. */
  answer?: Answer | null;
}

const ANSWERS: Record<string, Answer> = {
  accepted: "ACCEPTED",
  tentative: "TENTATIVE",
  declined: "DECLINED",
};

/** An invitation in a shared mail account is not the user's. */
export const usesCalendar = (): boolean => !jmap.isShared && calendarAccounts().includes(jmap.ownAccount);

async function findByUid(uid: string): Promise<DayEvent | undefined> {
  const accountId = jmap.ownAccount;
  const { ids } = await call<{ ids: Id[] }>(accountId, "CalendarEvent/query", { filter: { uid }, limit: 1 });
  return ids.length > 0 ? details({ accountId, id: ids[0] }) : undefined;
}

/** Throws `JmapError`. */
export async function readSchedule(invitation: Invitation): Promise<Schedule> {
  await calendars.ready();
  // A hidden calendar takes the user's time too.
  const among = calendars.list.filter(
    (one) => one.accountId === jmap.ownAccount || calendars.visible.includes(one),
  );
  const { start, end } = periodOf(invitation);
  const events = await eventsBetween(start, end, ["uid", "participants", "freeBusyStatus"], among);
  const { uid, repeats } = invitation;
  // One occurrence may have another answer than its series.
  const occurrence = events.find((event) => event.uid === uid && event.accountId === jmap.ownAccount);
  const stored = uid && (repeats || !occurrence) ? await findByUid(uid) : occurrence;
  const answer = stored && ownAnswer(stored);
  return {
    entries: entriesOf(invitation, events, jmap.ownAccount),
    day: dayOf(stored && !repeats ? new Date(stored.utcStart) : spanOf(invitation).start),
    stored,
    answer: answer && (ANSWERS[answer] ?? null),
  };
}
