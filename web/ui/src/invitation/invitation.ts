// What a mail with an event says (RFC 5546): an invitation, its cancellation, or somebody's answer.
import type { WebLink } from "../calendar/types";
import type { EmailAddress } from "../jmap/types";

export type Answer = "ACCEPTED" | "TENTATIVE" | "DECLINED";

export interface Person extends EmailAddress {
  /** `NEEDS-ACTION` and the like (RFC 5545 section 3.2.12). */
  status: string;
}

/** An offline copy that an earlier release has stored may have only frequency and interval. */
export interface Recurrence {
  frequency: string;
  interval: number;
  /** `MO` and the like, in the zone of the event's `start`. */
  days?: string[];
  count?: number | null;
  /** A day, or a time in UTC. */
  until?: string | null;
}

export interface Times {
  /** A day, a time in UTC, or a time without a zone. */
  start: string;
  /** Of whole days the last one. */
  end: string;
}

/** A moved or cancelled occurrence of a series. */
export interface Exception extends Times {
  /** Its original start. */
  recurrenceId: string;
  isCancelled: boolean;
}

/** The Email property `invitation`. Offline copies of earlier releases lack the optional fields. */
export interface Invitation extends Times {
  method: string;
  summary: string;
  location: string;
  description?: string | null;
  uid?: string | null;
  comment?: string;
  links?: WebLink[];
  /** The original start, if the message is about one occurrence. */
  recurrenceId?: string | null;
  /** By original start. */
  exceptions?: Exception[];
  /** Further events of the file. */
  others?: (Times & { summary: string })[];
  /** The zone of the times, if the node cannot convert them. */
  unknownZone: string | null;
  repeats: Recurrence | null;
  organizer: Person | null;
  people: Person[];
  /** Folded iCalendar lines that an answer repeats. */
  replyZones: string;
  replyProperties: string;
}

export const isDay = (time: string): boolean => !time.includes("T");

/** A day is the same in all zones, but `Date` would read it as midnight in UTC. */
export const dateOf = (time: string): Date => new Date(isDay(time) ? `${time}T12:00:00` : time);

const WEEKDAYS = ["SU", "MO", "TU", "WE", "TH", "FR", "SA"];
const DAY_MS = 86_400_000;

/** The days of a series in the reader's zone, Monday first; Sunday is 7. */
export function weekdaysOf(start: string, days: string[], first = dateOf(start)): number[] {
  const written = Date.parse(start.slice(0, 10));
  const shift = (Date.UTC(first.getFullYear(), first.getMonth(), first.getDate()) - written) / DAY_MS;
  return [...new Set(days.map((day) => (WEEKDAYS.indexOf(day) + shift + 7) % 7 || 7))].sort();
}

/** The answer to an invitation (RFC 5546 section 3.2.3). */
export function answerTo(invitation: Invitation, me: EmailAddress, answer: Answer, now = new Date()): string {
  const name = me.name ? `;CN="${me.name.replace(/[\u0000-\u001f"]/g, "")}"` : "";
  const stamp = now.toISOString().replace(/[-:]|\.\d+/g, "");
  const lines = (...each: string[]) => each.map((line) => `${fold(line)}\r\n`).join("");
  return [
    lines("BEGIN:VCALENDAR", "PRODID:-//mailnode//webmail//EN", "VERSION:2.0", "METHOD:REPLY"),
    invitation.replyZones,
    lines("BEGIN:VEVENT", `DTSTAMP:${stamp}`),
    invitation.replyProperties,
    lines(`ATTENDEE;PARTSTAT=${answer}${name}:mailto:${me.email}`, "END:VEVENT", "END:VCALENDAR"),
  ].join("");
}

/** Lines end after 75 octets (RFC 5545 section 3.1); no character has more than four. */
function fold(line: string): string {
  const pieces: string[] = [""];
  let octets = 0;
  for (const character of line) {
    const size = new TextEncoder().encode(character).length;
    if (octets + size > 74) {
      pieces.push("");
      octets = 0;
    }
    pieces[pieces.length - 1] += character;
    octets += size;
  }
  return pieces.join("\r\n ");
}
