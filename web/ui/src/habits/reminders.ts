// Reminders of sent messages that nobody answers. The server keeps the time and brings the message to the inbox.
import { jmap, JmapError, type Id, type SetResponse } from "../jmap/client";

const DAY_MS = 86_400_000;

export const daysAfter = (start: Date, days: number) => new Date(start.getTime() + days * DAY_MS);

/** `null` cancels it. */
export async function setReminder(id: Id, time: Date | null): Promise<void> {
  const remind = time && { until: time.toISOString().replace(/\.\d+Z$/, "Z") };
  const update = { [id]: { remind } };
  const set = await jmap.own.call<SetResponse>("Email/set", { update }, undefined, { repeatable: true });
  const error = set.notUpdated?.[id];
  if (error) throw new JmapError(error.type, error.description ?? "");
}

export async function reminderOf(id: Id): Promise<string | undefined> {
  const asked = { ids: [id], properties: ["remind"] };
  const { list } = await jmap.own.call<{ list: { remind: { until: string } | null }[] }>("Email/get", asked);
  return list[0]?.remind?.until;
}
