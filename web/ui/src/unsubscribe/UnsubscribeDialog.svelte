<!-- Says what unsubscribing will do, and does it. If one method fails, it offers the next. -->
<script lang="ts">
  import { applyEdit } from "../mail/apply";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { mark } from "../mail/edits";
  import { readVerdict } from "../mail/verdict";
  import FormDialog from "../settings/FormDialog.svelte";
  import { reasonOf } from "../settings/objects";
  import { t } from "../text";
  import { showToast } from "../ui/toasts.svelte";
  import { methodsOf } from "./methods";
  import { unsubscribe } from "./request";

  let { email, close }: { email: FullEmail; close: () => void } = $props();
  let failures = $state(0);
  const methods = $derived(
    methodsOf(email["header:List-Unsubscribe:asURLs"] ?? [], email["header:List-Unsubscribe-Post:asText"]),
  );
  const method = $derived(methods.at(failures) ?? methods.at(-1));

  async function save(): Promise<string | null> {
    const [message, chosen] = [email, method!];
    try {
      await unsubscribe(message, chosen);
    } catch (error) {
      failures += 1;
      return chosen.kind === "post" ? t("unsubscribe.failed") : reasonOf(error);
    }
    // What the user does on the list's page is unknown.
    if (chosen.kind === "link") return null;
    showToast(t("unsubscribe.requested"));
    void applyEdit([message], mark({ $unsubscribed: true })).catch(() => undefined);
    return null;
  }
</script>

<FormDialog
  title={t("unsubscribe.title")}
  submit={t(method?.kind === "link" ? "unsubscribe.open" : "unsubscribe.action")}
  disabled={!method}
  {close}
  {save}
>
  <p>{method ? t(`unsubscribe.by.${method.kind}`, { target: method.target }) : t("unsubscribe.invalid")}</p>
  {#if method?.kind === "mail"}
    <blockquote dir="auto">{`${method.subject}\n${method.body}`.trim()}</blockquote>
  {/if}
  {#await readVerdict(email).catch(() => null) then verdict}
    {#if verdict?.kind === "forged"}<p class="warning">{t("unsubscribe.forged")}</p>{/if}
  {/await}
</FormDialog>

<style>
  p,
  blockquote {
    overflow-wrap: anywhere;
  }
  blockquote {
    margin: 0;
    padding-inline-start: var(--space-3);
    border-inline-start: 3px solid var(--line);
    color: var(--ink-2);
    white-space: pre-wrap;
  }
  .warning {
    color: var(--danger);
  }
</style>
