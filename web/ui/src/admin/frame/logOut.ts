// Ends the session, which is also the webmail's.
import { request } from "../../jmap/transport";
import { eraseAccounts } from "../../offline/storage";
import { showToast } from "../../ui/toasts.svelte";
import { t } from "./text";

/** Where src/offline/lastSeen.ts keeps the latest list of mail. Importing it would load the webmail. */
const LAST_SEEN_KEY = "last-seen";

export async function logOut(): Promise<void> {
  localStorage.removeItem(LAST_SEEN_KEY);
  await eraseAccounts();
  try {
    await request("/logout", { method: "POST" }, { repeatable: true });
    location.assign("/admin");
  } catch {
    showToast(t("logOutFailed"), { kind: "error" });
  }
}
