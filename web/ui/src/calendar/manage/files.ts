// A calendar as an iCalendar file: imported, and downloaded.
import { JmapError } from "../../jmap/client";
import { request } from "../../jmap/transport";
import type { Calendar } from "../types";
import { FILE_BYTES_MAX } from "./limits";

export interface Entry {
  name: string;
  reason: string;
}

export interface Report {
  created: number;
  known: number;
  leftOutCount: number;
  /** The first ones. */
  leftOut: Entry[];
  failedCount: number;
  failed: Entry[];
  charsetGuessed: boolean;
  cutShort: boolean;
  /** Why the rest of the file was not imported. */
  stopped: string | null;
}

type Target = Pick<Calendar, "accountId" | "id">;

const pathOf = ({ accountId, id }: Target) =>
  `/jmap/calendar/${[accountId, id].map(encodeURIComponent).join("/")}`;

/** Throws `JmapError`: `tooLarge`, `notCalendar`, or another type when it may be tried again. */
export async function importFile(calendar: Target, file: Blob): Promise<Report> {
  if (file.size > FILE_BYTES_MAX) throw new JmapError("tooLarge");
  const init = { method: "POST", headers: { "Content-Type": "text/calendar" }, body: file };
  // An import replaces nothing.
  const response = await request(pathOf(calendar), init, { repeatable: true });
  // One that has stopped has the status of its error, and a report too.
  const report = (await response.json().catch(() => null)) as Partial<Report> | null;
  if (report?.created !== undefined) return report as Report;
  throw new JmapError({ 403: "notCalendar", 413: "tooLarge" }[response.status] ?? "other");
}

export function download(calendar: Calendar): void {
  const link = document.createElement("a");
  link.href = pathOf(calendar);
  link.download = `${calendar.name}.ics`;
  link.click();
}
