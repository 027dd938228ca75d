// Keywords that keep the answer with the invitation, for all devices. They count where no calendar has the event.
import type { EmailSummary } from "../jmap/client";
import { applyEdit } from "../mail/apply";
import { mark } from "../mail/edits";
import type { Answer } from "./invitation";

export const KEYWORDS: Record<Answer, string> = {
  ACCEPTED: "rsvp-accepted",
  TENTATIVE: "rsvp-tentative",
  DECLINED: "rsvp-declined",
};

export async function markAnswer(email: EmailSummary, answer: Answer | null): Promise<void> {
  const wanted = Object.entries(KEYWORDS).map(([each, keyword]) => [keyword, each === answer] as const);
  await applyEdit([email], mark(Object.fromEntries(wanted)));
}

export function answerOf({ keywords }: Pick<EmailSummary, "keywords">): Answer | null {
  const answers = Object.keys(KEYWORDS) as Answer[];
  return answers.find((answer) => keywords[KEYWORDS[answer]]) ?? null;
}
