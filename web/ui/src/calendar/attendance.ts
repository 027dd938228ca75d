// Whether the user takes part in an event.
import type { Answer, CalendarEvent } from "./types";

/** `undefined` if the user is no participant. */
export function ownAnswer({ participants }: Pick<CalendarEvent, "participants">): Answer | undefined {
  const own = Object.values(participants ?? {}).filter(({ isSelf }) => isSelf);
  const answers = own.map(({ participationStatus }) => participationStatus ?? "needs-action");
  // A user who was invited under two addresses has answered with one.
  return answers.find((answer) => answer !== "needs-action") ?? answers.at(0);
}

export const isCalledOff = (event: Pick<CalendarEvent, "participants" | "status">): boolean =>
  event.status === "cancelled" || ownAnswer(event) === "declined";
