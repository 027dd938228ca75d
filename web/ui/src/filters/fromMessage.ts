// Filters that start from a message: a rule for similar mail, and blocking its sender.
import { mount, unmount } from "svelte";
import { jmap, type EmailSummary } from "../jmap/client";
import { go } from "../mail/route.svelte";
import { reasonOf } from "../settings/objects";
import { t } from "../text";
import { showToast } from "../ui/toasts.svelte";
import { readBlocked, withBlocked } from "./blocked";
import RuleDialog from "./RuleDialog.svelte";
import { ruleLike, type Rule } from "./rules";
import { readScript, writeScript } from "./script";
import { loadScript, saveBlocked, saveScript } from "./stored";

const LIST_ID = "header:List-Id:asText";
const fail = (text: string) => void showToast(text, { kind: "error" });

export async function filterLike(email: EmailSummary): Promise<void> {
  try {
    const args = { ids: [email.id], properties: [LIST_ID] };
    const [script, { list }] = await Promise.all([
      loadScript(),
      jmap.call<{ list: Record<string, string | null>[] }>("Email/get", args),
    ]);
    if (!readScript(withBlocked(script.text, []))) {
      const action = {
        label: t("settings.filters"),
        run: () => go({ kind: "settings", section: "filters" }),
      };
      return void showToast(t("filters.handWritten"), { action });
    }
    const close = (): void => void unmount(dialog);
    const props = { rule: ruleLike(email, list[0]?.[LIST_ID]), isNew: true, save: addRule, close };
    const dialog = mount(RuleDialog, { target: document.body, props });
  } catch (error) {
    fail(reasonOf(error));
  }
}

/** Reads the script again: it may have changed while the dialog was open. */
async function addRule(rule: Rule): Promise<string | null> {
  const script = await loadScript().catch(reasonOf);
  if (typeof script === "string") return script;
  const rules = readScript(withBlocked(script.text, []));
  if (!rules) return t("filters.handWritten");
  const saved = await saveScript(
    script,
    withBlocked(writeScript([...rules, rule]), readBlocked(script.text)),
  );
  if (typeof saved === "string") return saved;
  showToast(t("settings.saved"));
  return null;
}

export const blockSender = (email: EmailSummary) => setBlocked(email.from?.[0]?.email ?? "", true);

async function setBlocked(address: string, isBlocked: boolean): Promise<void> {
  const saved = await loadScript().then((script) => saveBlocked(script, address, isBlocked), reasonOf);
  if (typeof saved === "string") return fail(saved);
  const action = isBlocked ? { label: t("ui.undo"), run: () => void setBlocked(address, false) } : undefined;
  showToast(t(isBlocked ? "filters.blocked" : "filters.unblocked", { address }), { action });
}
