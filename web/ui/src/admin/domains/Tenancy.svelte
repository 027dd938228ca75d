<!-- The tenant and the cap of a domain. -->
<script lang="ts">
  import { binarySize, isAdmin, Property, SizeField, VERBATIM, Warnings } from "../forms";
  import { api, Card, common, FormDialog, Loaded, resource, TextField, type Schema } from "../kit";
  import { t } from "./text";

  let { domain }: { domain: string } = $props();
  const path = $derived({ domain });
  const tenancy = resource(() => api.get("/domains/{domain}/tenancy", { path }));
  let tenant = $state<{ name: string }>();
  let cap = $state<{ accounts: string; bytes: number | null }>();

  function capText({ accounts, accounts_max, bytes, bytes_max }: Schema["Tenancy"]): string {
    const size = typeof bytes === "number" ? binarySize(bytes) : "∞";
    const parts = [
      typeof accounts_max === "number" && t("accountsTaken", { count: accounts, max: accounts_max }),
      typeof bytes_max === "number" && t("bytesTaken", { size, max: binarySize(bytes_max) }),
    ];
    return parts.filter(Boolean).join(" · ") || t("unlimited");
  }

  function saveTenant() {
    const [url, name] = ["/domains/{domain}/tenant" as const, tenant!.name.trim()];
    return name ? api.put(url, { path, body: { name } }) : api.delete(url, { path });
  }

  function saveCap() {
    const body = { accounts: Number(cap!.accounts) || undefined, bytes: cap!.bytes ?? undefined };
    return api.put("/domains/{domain}/cap", { path, body });
  }
</script>

<Card>
  <Loaded of={tenancy}>
    {#snippet children(now)}
      <Property
        label={t("tenant")}
        hint={t("tenantHint")}
        run={isAdmin() && (() => (tenant = { name: now.tenant ?? "" }))}
      >
        {now.tenant ?? common("none")}
      </Property>
      <Property
        label={t("cap")}
        hint={t("capHint")}
        run={isAdmin() &&
          (() => (cap = { accounts: String(now.accounts_max ?? ""), bytes: now.bytes_max ?? null }))}
      >
        {capText(now)}
      </Property>
      <Warnings warnings={now.warnings} />
    {/snippet}
  </Loaded>
</Card>
{#if tenant}
  <FormDialog title={t("tenant")} close={() => (tenant = undefined)} save={saveTenant}>
    <p>{t("tenantText")}</p>
    <TextField label={t("name")} bind:value={tenant.name} hint={t("emptyIsOff")} {...VERBATIM} />
  </FormDialog>
{:else if cap}
  <FormDialog title={t("cap")} close={() => (cap = undefined)} save={saveCap}>
    <p>{t("capText")}</p>
    <TextField
      label={t("accounts")}
      bind:value={cap.accounts}
      type="number"
      min="1"
      placeholder={t("unlimited")}
    />
    <SizeField label={t("quotaSum")} bind:bytes={cap.bytes} />
  </FormDialog>
{/if}
