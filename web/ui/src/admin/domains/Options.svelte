<!-- Catch-all, domain alias, quota, tenancy and removal of a domain. -->
<script lang="ts">
  import Preview from "../effects/Preview.svelte";
  import { showEffects } from "../effects/show";
  import {
    AccountField,
    isAdmin,
    managesDomains,
    Property,
    QuotaDialog,
    quotaText,
    showWarnings,
    VERBATIM,
  } from "../forms";
  import Effects from "../inventory/Effects.svelte";
  import { api, Card, common, confirmDanger, FormDialog, go, resource, TextField, type Schema } from "../kit";
  import Tenancy from "./Tenancy.svelte";
  import { t } from "./text";

  let { item }: { item: Schema["DomainItem"] } = $props();
  const domain = $derived(item.name);
  const quota = resource(() => api.get("/quotas/{of}", { path: { of: domain } }));
  let open = $state<"catch-all" | "alias-of" | "quota">();
  let text = $state("");
  const close = () => (open = undefined);

  function edit(what: typeof open, value?: string | null) {
    open = what;
    text = value ?? "";
  }

  async function saveAlias() {
    const body = { target: text.trim() || null };
    showEffects(await api.post("/domains/{domain}/alias-of", { path: { domain }, body }));
  }

  async function saveCatchAll() {
    const [url, path, target] = ["/domains/{domain}/catch-all" as const, { domain }, text.trim()];
    showWarnings(await (target ? api.put(url, { path, body: { target } }) : api.delete(url, { path })));
  }

  const requestRemoval = (dry_run: boolean) =>
    api.post("/domains/{domain}/remove", { path: { domain }, body: { dry_run } });

  async function remove() {
    const path = { domain };
    const run = () => requestRemoval(false).then(showEffects);
    if (
      await confirmDanger({
        title: t("remove"),
        text: t("removeText", path),
        details: onRemoval,
        submit: t("remove"),
        typed: domain,
        run,
      })
    )
      go(["domains"]);
  }
</script>

{#snippet onRemoval()}
  <Effects name={domain} change="remove" />
  <Preview dryRun={() => requestRemoval(true)} />
{/snippet}

<Card>
  <Property
    label={t("catchAll")}
    hint={t("catchAllHint")}
    run={managesDomains() && (() => edit("catch-all", item.catch_all))}
  >
    {item.catch_all ?? t("off")}
  </Property>
  <Property
    label={t("aliasOf")}
    hint={t("aliasHint")}
    run={isAdmin() && (() => edit("alias-of", item.alias_of))}
  >
    {item.alias_of ?? t("off")}
  </Property>
  <Property label={t("quota")} hint={t("quotaHint")} run={isAdmin() && (() => edit("quota"))}>
    {quota.value ? quotaText(quota.value) : quota.error?.message}
  </Property>
</Card>
<Tenancy {domain} />
{#if isAdmin()}
  <Card>
    <Property
      label={t("remove")}
      hint={t("removeHint")}
      verb={common("remove")}
      run={item.accounts === 0 && remove}
      danger
    />
  </Card>
{/if}
{#if open === "catch-all"}
  <FormDialog title={t("catchAll")} {close} save={saveCatchAll}>
    <AccountField label={t("deliverTo")} bind:value={text} hint={t("emptyIsOff")} />
  </FormDialog>
{:else if open === "alias-of"}
  <FormDialog title={t("aliasOf")} {close} save={saveAlias}>
    <TextField label={t("domain")} bind:value={text} hint={t("emptyIsOff")} {...VERBATIM} />
  </FormDialog>
{:else if open === "quota" && quota.value}
  <QuotaDialog quota={quota.value} {close} />
{/if}
