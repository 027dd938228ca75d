<!-- Sets or removes the quota of an account, a domain, or the default. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { api, Checkbox, FormDialog, SelectField, TextField, type Schema } from "../kit";
  import { UNITS } from "./quota";
  import { t } from "./text";

  let { quota, close }: { quota: Pick<Schema["QuotaItem"], "of" | "bytes" | "messages">; close: () => void } =
    $props();
  const { of, bytes, messages } = untrack(() => quota);
  const unitBytes = (unit: string) => 1024 ** UNITS.indexOf(unit);
  const firstUnit = (bytes ?? 0) % (unitBytes("GiB") / 2) === 0 ? "GiB" : "MiB";
  let unit = $state(firstUnit);
  let size = $state(bytes ? String(bytes / unitBytes(firstUnit)) : "");
  let count = $state(String(messages || ""));
  let inherits = $state(false);

  async function save() {
    const body = {
      bytes: Math.ceil(Number(size) * unitBytes(unit)) || null,
      messages: Number(count) || null,
    };
    if (inherits) await api.delete("/quotas/{of}", { path: { of } });
    else await api.put("/quotas/{of}", { path: { of }, body });
  }
</script>

<FormDialog title={of === "default" ? t("defaultQuota") : t("quotaOf", { of })} {close} {save}>
  {@const limit = { type: "number", min: 0, placeholder: t("unlimited"), disabled: inherits }}
  <div>
    <TextField label={t("storage")} bind:value={size} step="any" max="1000000" {...limit} />
    <SelectField label={t("unit")} bind:value={unit} options={UNITS.slice(2).map((name) => [name, name])} />
  </div>
  <TextField label={t("messages")} bind:value={count} hint={t("quotaHint")} {...limit} />
  {#if of !== "default"}
    <Checkbox label={t(of.includes("@") ? "inheritDomain" : "inheritDefault")} bind:checked={inherits} />
  {/if}
</FormDialog>

<style>
  div {
    display: grid;
    grid-template-columns: 1fr 7rem;
    gap: var(--space-2);
  }
</style>
