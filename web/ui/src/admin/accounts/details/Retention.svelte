<!-- How long the account's folders keep their mail, which its owner also sets in the webmail. -->
<script lang="ts">
  import { DAYS_MAX, daysOf, formOf, type Form } from "../../../expiry/form";
  import { duration } from "../../../expiry/text";
  import { Excerpt, Property } from "../../forms";
  import { api, common, FormDialog, resource, SelectField, TextField } from "../../kit";
  import { t } from "./text";

  const ROUTE = "/accounts/{address}/retention";

  let { address }: { address: string } = $props();
  const stored = resource(() => api.get(ROUTE, { path: { address } }));
  const folders = $derived(stored.value?.items ?? []);
  const expiring = $derived(
    folders.flatMap(({ folder, seconds }) => (seconds ? `${folder}: ${duration(seconds)}` : [])),
  );
  let folder = $state("");
  let form = $state<Form>();
  const chosen = $derived(folders.find((item) => item.folder === folder));
  const byDefault = $derived(chosen?.default_seconds ? duration(chosen.default_seconds) : common("never"));

  function edit(name: string) {
    folder = name;
    form = formOf(chosen?.days ?? null);
  }

  const save = () => api.put(ROUTE, { path: { address }, body: { folder, days: daysOf(form!) } });
</script>

<Property label={t("retention")} run={folders.length > 0 && (() => edit(""))}>
  {#if expiring.length > 0}
    <Excerpt items={expiring} shown={8} />
  {:else}
    {stored.value ? t("off") : stored.error?.message}
  {/if}
</Property>
{#if form}
  <FormDialog title={t("retention")} close={() => (form = undefined)} {save}>
    <SelectField
      label={t("retentionFolder")}
      prompt={t("retentionPrompt")}
      bind:value={() => folder, edit}
      options={folders.map(({ folder }) => [folder, folder])}
    />
    {#if chosen}
      <SelectField
        label={t("retentionChoice")}
        bind:value={form.choice}
        options={[
          ["default", t("retentionDefault", { time: byDefault })],
          ["never", common("never")],
          ["days", t("retentionAfter")],
        ]}
      />
      {#if form.choice === "days"}
        <TextField
          label={t("retentionDays")}
          hint={t("retentionHint")}
          type="number"
          min={1}
          max={DAYS_MAX}
          bind:value={form.days}
          required
        />
      {/if}
    {/if}
  </FormDialog>
{/if}
