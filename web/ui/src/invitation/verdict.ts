// The node compares a message with the user's calendar, and takes the step that is missing.
import { call, persist } from "../calendar/server";
import { jmap, type Id } from "../jmap/client";

export type Standing = "absent" | "same" | "differs" | "newer" | "cancelled" | "other" | "unreadable";
export type Step = "add" | "update" | "remove" | "record" | "reschedule";

/** The response of `CalendarEvent/inspect`. */
export interface Verdict {
  standing: Standing;
  step: Step | null;
  /** Of the occurrence, if the message is about one. */
  eventId: Id | null;
  isSenderTrusted: boolean;
}

/** What the user has chosen for a step. */
export interface Choice {
  calendarId?: Id;
  /** The attendee whose answer a reply is, if that is not the one whom it names. */
  attendee?: string;
  /** Refuses a proposed time. */
  decline?: true;
}

/** Throws `JmapError`. */
export function inspect(emailId: Id): Promise<Verdict> {
  return persist(() => call<Verdict>(jmap.ownAccount, "CalendarEvent/inspect", { emailId }, true));
}

/** A repetition changes nothing more. Throws `JmapError`. */
export async function apply(emailId: Id, choice: Choice): Promise<void> {
  await call(jmap.ownAccount, "CalendarEvent/apply", { emailId, ...choice }, true);
}
