// Takes back messages that wait on the server until their time.
import { jmap } from "../jmap/client";
import type { Scheduled } from "../mail/scheduled.svelte";
import { t } from "../text";
import { showToast } from "../ui/toasts.svelte";
import { account } from "./account";
import { unmarkOriginalOf } from "./original";
import { cancel, type Submission } from "./submission";

/** Makes it a draft again; if that fails, says why and returns false. */
export async function takeBack({ id, emailId }: Scheduled): Promise<boolean> {
  try {
    const { drafts, sent } = await account();
    if (await cancel(jmap.own, id, { emailId, drafts, sent } as Submission)) {
      unmarkOriginalOf(emailId, sent).catch(() => undefined);
      return true;
    }
    showToast(t("compose.alreadySent"), { kind: "error" });
  } catch {
    showToast(t("scheduled.notCancelled"), { kind: "error" });
  }
  return false;
}
