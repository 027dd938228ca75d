<!-- Changes the messages of a tab and a search, one page per request. Closing the dialog stops it. -->
<script lang="ts">
  import { onDestroy, untrack } from "svelte";
  import { api, FormDialog, Notice, SelectField, showToast, TextField, type Schema } from "../kit";
  import { t } from "./text";

  let { scope, close }: { scope: { state?: Schema["QueueState"]; q?: string }; close: () => void } = $props();
  const ACTIONS = {
    all: ["retry", "hold", "release", "remove"],
    waiting: ["retry", "hold", "remove"],
    scheduled: ["hold", "remove"],
    held: ["release", "remove"],
    quarantined: ["release", "remove"],
  } as const;
  // The browser's Back button must not widen the selection of an open dialog.
  const { state: tab, q } = untrack(() => scope);
  const actions = ACTIONS[tab ?? "all"];
  let action = $state<(typeof ACTIONS.all)[number]>(actions[0]);
  let sender = $state("");
  let recipient = $state("");
  let count = $state(0);
  let isOpen = true;
  const from = $derived(sender.trim() || undefined);
  const to = $derived(recipient.trim() || undefined);
  onDestroy(() => (isOpen = false));

  async function save() {
    const body = {
      action,
      from,
      to,
      all: !from && !to,
      state: tab,
      q,
      cursor: undefined as string | undefined,
    };
    const refused: string[] = [];
    count = 0;
    do {
      const page = await api.post("/queue-changes", { body });
      if (!page) throw new Error(t("interrupted"));
      count += page.count;
      refused.push(...page.refused);
      body.cursor = page.next ?? undefined;
    } while (body.cursor && isOpen);
    if (refused.length > 0) throw new Error(t("refused", { count: refused.length, reason: refused[0] }));
    showToast(t("changed", { count }));
  }
</script>

<FormDialog title={t("bulk")} submit={t(action)} danger={action === "remove"} {save} {close}>
  <p>{tab ? t("bulkTab", { tab: t(tab) }) : t("bulkAll")} {q ? t("bulkSearch", { q }) : ""}</p>
  <SelectField label={t("action")} bind:value={action} options={actions.map((name) => [name, t(name)])} />
  <TextField label={t("sender")} hint={t("filterHint")} bind:value={sender} />
  <TextField label={t("recipient")} hint={t("filterHint")} bind:value={recipient} />
  {#if action === "remove"}
    <Notice tone="warning">
      {t("bulkRemove", { from: from ?? t("anySender"), to: to ?? t("anyRecipient") })}
    </Notice>
  {:else if action === "release" && !tab}<Notice tone="warning">{t("bulkRelease")}</Notice>{/if}
  {#if count > 0}<p role="status">{t("changed", { count })}</p>{/if}
</FormDialog>
