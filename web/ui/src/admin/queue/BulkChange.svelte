<!-- Changes all messages of a sender or recipient, one page per request. Closing the dialog stops it. -->
<script lang="ts">
  import { onDestroy } from "svelte";
  import { api, FormDialog, Notice, SelectField, showToast, TextField } from "../kit";
  import { t } from "./text";

  let { close }: { close: () => void } = $props();
  const ACTIONS = ["retry", "hold", "release", "remove"] as const;
  let action = $state<(typeof ACTIONS)[number]>("retry");
  let sender = $state("");
  let recipient = $state("");
  let count = $state(0);
  let isOpen = true;
  const from = $derived(sender.trim() || undefined);
  const to = $derived(recipient.trim() || undefined);
  onDestroy(() => (isOpen = false));

  async function save() {
    const body = { action, from, to, all: !from && !to, cursor: undefined as string | undefined };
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
  <SelectField label={t("action")} bind:value={action} options={ACTIONS.map((name) => [name, t(name)])} />
  <TextField label={t("sender")} hint={t("filterHint")} bind:value={sender} />
  <TextField label={t("recipient")} hint={t("filterHint")} bind:value={recipient} />
  {#if action === "remove"}
    <Notice tone="warning"
      >{t("bulkRemove", { from: from ?? t("anySender"), to: to ?? t("anyRecipient") })}</Notice
    >
  {:else if action === "release"}<Notice tone="warning">{t("bulkRelease")}</Notice>{/if}
  {#if count > 0}<p role="status">{t("changed", { count })}</p>{/if}
</FormDialog>
