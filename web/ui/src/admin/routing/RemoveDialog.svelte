<!-- Removes a rule. -->
<script lang="ts">
  import { showWarnings } from "../forms";
  import { api, Checkbox, common, FormDialog, Notice } from "../kit";
  import { t as settingsText } from "../settings/text";
  import { type Risk, riskOf } from "./risk";
  import { t } from "./text";

  let { rule, close }: { rule: string; close: () => void } = $props();
  let risk = $state<Risk>();

  async function save() {
    try {
      showWarnings(await api.delete("/routes", { query: { rule, confirmed: risk?.confirmed ?? false } }));
      close();
    } catch (error) {
      risk = riskOf(error);
    }
  }
</script>

<FormDialog
  title={t("removeTitle")}
  submit={common("remove")}
  disabled={risk?.confirmed === false}
  {save}
  {close}
  danger
  stays
>
  <p>{t("removeText", { rule })}</p>
  {#if risk}
    <Notice tone="bad">{risk.reason}</Notice>
    <Checkbox label={settingsText("confirm")} bind:checked={risk.confirmed} />
  {/if}
</FormDialog>
