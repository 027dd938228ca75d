// The reminder that is chosen in the composer. It is set before the message is submitted, so closing the page cannot lose
// it; the server ignores that of a draft.
import { daysAfter, setReminder } from "../habits/reminders";
import { jmap, JmapError } from "../jmap/client";
import { t } from "../text";
import type { MenuItem } from "../ui/Menu.svelte";
import { showToast } from "../ui/toasts.svelte";
import type { Composer } from "./composer.svelte";
import { findSubmission, PASSING, type Submission } from "./submission";

const DAYS = [1, 3, 7];
const AGAIN_MS = 2_000;

export function reminderItems(composer: Composer): MenuItem[] {
  const { content } = composer;
  return (content.template ? [] : DAYS).map((count, index) => ({
    label: t("remind.afterDays", { count }),
    checked: content.remindDays === count,
    separated: index === 0,
    run: () => {
      content.remindDays = content.remindDays === count ? undefined : count;
      composer.touch();
    },
  }));
}

/** A refusal is shown, and the message is sent all the same. */
export async function remindOf(submission: Submission, days: number | undefined): Promise<void> {
  if (!days) return;
  const { emailId, sendAt } = submission;
  for (;;) {
    try {
      // A page that resumes sending must not renew a reminder that has come.
      if ((await findSubmission(jmap.own, emailId)) !== null) return;
      return await setReminder(emailId, daysAfter(sendAt ?? new Date(), days));
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      if (!PASSING.includes(error.type)) return void showToast(t("remind.failed"), { kind: "error" });
      await new Promise((again) => setTimeout(again, AGAIN_MS));
    }
  }
}
