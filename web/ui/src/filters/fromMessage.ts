// Filters that start from a message: a rule for similar mail, and blocking or allowing its sender.
import { mount, unmount } from "svelte";
import { jmap, type EmailSummary } from "../jmap/client";
import { go } from "../mail/route.svelte";
import { reasonOf } from "../settings/objects";
import type { List } from "../spam/filter";
import { t } from "../spam/text";
import { showToast } from "../ui/toasts.svelte";
import { isBlockable, readBlocked, withBlocked } from "./blocked";
import RuleDialog from "./RuleDialog.svelte";
import { ruleLike, type Rule } from "./rules";
import { readScript, writeScript } from "./script";
import { listOf, listSender, loadSenders } from "./senders";
import { loadScript, saveScript } from "./stored";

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

export async function blockSender(email: EmailSummary): Promise<void> {
  const address = email.from?.[0]?.email ?? "";
  // Without an @, it would be taken for a whole domain.
  if (!isBlockable(address)) return fail(t("filters.notBlockable"));
  await setList(address, "blocked");
}

export const allowSender = (address: string) => setList(address, "allowed");

/** `undone`: the list whose change this takes back. */
async function setList(address: string, list: List | null, undone?: List): Promise<void> {
  const senders = await loadSenders().catch(reasonOf);
  if (typeof senders === "string") return fail(senders);
  const failure = await listSender(senders, address, list);
  if (failure) return fail(failure);
  if (!list)
    return void showToast(t(undone === "allowed" ? "spam.unlisted" : "filters.unblocked", { address }));
  const run = () => void setList(address, listOf(senders, address), list);
  const action = undone ? undefined : { label: t("ui.undo"), run };
  showToast(t(list === "allowed" ? "spam.allowed" : "filters.blocked", { address }), { action });
}
