// Calendars and events as JMAP gives them (draft-ietf-jmap-calendars, with the names of RFC 8984).
import type { Id } from "../jmap/types";

/** `2027-01-04`. */
export type Day = string;
/** `2027-01-04T09:30:00`: what a clock shows, in a zone that is named elsewhere. */
export type WallTime = string;

export type ShareLevel = "freeBusy" | "read" | "write" | "share";

export interface Calendar {
  /** The page adds it. Ids are unique only within an account. */
  accountId: Id;
  id: Id;
  name: string;
  description: string | null;
  color: string | null;
  sortOrder: number;
  isVisible: boolean;
  isDefault: boolean;
  myRights: Record<"mayReadFreeBusy" | "mayReadItems" | "mayWriteAll" | "mayShare" | "mayDelete", boolean>;
  /** For new events. */
  defaultAlertsWithTime: Record<string, Alert> | null;
  defaultAlertsWithoutTime: Record<string, Alert> | null;
  subscription: Subscription | null;
  /** These come only on request. */
  shareWith?: Record<string, ShareLevel> | null;
  publicUrl?: string | null;
  isPublic?: boolean;
  davUrl?: string;
}

/** Where the node fetches a read-only calendar from, and how its last attempt ended. */
export interface Subscription {
  url: string;
  fetchedAt: string | null;
  error: { type: string; description?: string | null } | null;
}

export interface WebLink {
  url: string;
  title: string | null;
  isCall: boolean;
}

export type Frequency = "yearly" | "monthly" | "weekly" | "daily" | "hourly" | "minutely" | "secondly";
export type Weekday = "mo" | "tu" | "we" | "th" | "fr" | "sa" | "su";

/** RFC 8984 section 4.3.3. It may have more parts, such as `bySetPosition`. */
export interface RecurrenceRule {
  "@type"?: "RecurrenceRule";
  frequency: Frequency;
  rscale?: string;
  skip?: "omit" | "backward" | "forward";
  interval?: number;
  firstDayOfWeek?: Weekday;
  byDay?: { "@type"?: "NDay"; day: Weekday; nthOfPeriod?: number }[];
  byMonthDay?: number[];
  byMonth?: string[];
  count?: number;
  until?: WallTime;
}

export interface Alert {
  "@type"?: "Alert";
  trigger:
    | { "@type": "OffsetTrigger"; offset: string; relativeTo?: "start" | "end" }
    | { "@type": "AbsoluteTrigger"; when: string };
  action?: "display" | "email";
}

export type Answer = "needs-action" | "accepted" | "tentative" | "declined" | "delegated";

export interface Participant {
  "@type"?: "Participant";
  name?: string | null;
  email?: string | null;
  roles: { owner?: boolean; attendee?: boolean; optional?: boolean };
  participationStatus?: Answer;
  /** Status codes of RFC 6638 section 3.2.9. */
  scheduleStatus?: string[] | string | null;
  isSelf?: boolean;
}

/** What a grid or a list shows of an event, or of one occurrence of a series. */
export interface EventSummary {
  /** The page adds it. */
  accountId: Id;
  id: Id;
  /** The series of an occurrence. */
  baseEventId?: Id | null;
  calendarIds: Record<Id, boolean>;
  title: string | null;
  start: WallTime;
  /** ISO 8601, such as `PT1H30M`. */
  duration: string;
  showWithoutTime: boolean;
  utcStart: string;
  utcEnd: string;
  status: "confirmed" | "tentative" | "cancelled" | null;
  color: string | null;
  privacy: "public" | "private" | "secret" | null;
  mayEdit: boolean;
  /** The user's answer as an attendee. */
  ownStatus: Answer | null;
  /** Of a series, on request. Its `start` may be a date that was deleted or moved. */
  firstOccurrence?: Pick<EventSummary, "start" | "duration" | "utcStart" | "utcEnd"> | null;
  /** The page adds it: a series with too many occurrences in the period, which the node lists once. */
  isUnexpanded?: boolean;
}

export interface CalendarEvent extends EventSummary {
  uid: string;
  description: string | null;
  /** `null`: floating, at the same clock time in every zone. */
  timeZone: string | null;
  locations: Record<string, { name?: string | null }> | null;
  freeBusyStatus: "busy" | "free" | null;
  recurrenceId: WallTime | null;
  /** An occurrence has those of its series. */
  recurrenceRules: RecurrenceRule[] | null;
  alerts: Record<string, Alert> | null;
  participants: Record<string, Participant> | null;
  webLinks: WebLink[];
  isOrigin: boolean;
  version: string;
}

/** The occurrences of a series that a change concerns. */
export type Range = "this" | "following" | "all";

export interface BusyPeriod {
  utcStart: string;
  utcEnd: string;
  busyStatus: string;
}
