// The Date field shows the sender's local time (RFC 5322 section 3.3).

/** A JMAP Date with the offset that this browser's zone has at that time, which may differ from today's. */
export function localDate(date: Date): string {
  const offsetMs = -date.getTimezoneOffset() * 60_000;
  const local = new Date(date.getTime() + offsetMs).toISOString().slice(0, 19);
  const offset = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return `${local}${offsetMs < 0 ? "-" : "+"}${offset}`;
}
