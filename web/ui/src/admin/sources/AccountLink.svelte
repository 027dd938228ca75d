<!-- The login sources of an account, as lines of its card. -->
<script lang="ts">
  import { isAdmin, Property, showWarnings, VERBATIM } from "../forms";
  import { api, confirmDanger, FormDialog, resource, TextField, type Schema } from "../kit";
  import { t } from "./text";

  let { account }: { account: Schema["AccountDetails"] } = $props();
  const address = $derived(account.address);
  const linked = $derived(account.sources ?? []);
  const all = resource(async () => (isAdmin() ? (await api.get("/auth/sources")).items : []));
  const offered = $derived(
    (all.value ?? []).filter(
      ({ source }) =>
        !linked.includes(source.name) && source.domains.some((domain) => address.endsWith(`@${domain}`)),
    ),
  );
  let chosen = $state.raw<Schema["SourceItem"]>();
  let subject = $state("");

  async function link() {
    const body = chosen?.sync ? {} : { subject: subject.trim() };
    showWarnings(await api.put("/auth/links/{address}", { path: { address }, body }));
  }
  const unlink = (name: string) =>
    confirmDanger({
      title: address,
      text: t(name === account.password_source ? "unlinkPasswordText" : "unlinkText", { name }),
      submit: t("unlink"),
      run: () =>
        api
          .delete("/auth/links/{address}", { path: { address }, query: { source: name } })
          .then(showWarnings),
    });
</script>

{#each linked as name, index (index)}
  <Property
    label={t("source", { name })}
    hint={t(name === account.password_source ? "linkedHint" : "signOnHint") +
      (account.role ? ` ${t("roleHint")}` : "")}
    verb={t("unlink")}
    run={isAdmin() && (() => unlink(name))}
  >
    {t("linked")}
  </Property>
{/each}
{#each offered as item (item.source.name)}
  <Property label={t("source", { name: item.source.name })} verb={t("link")} run={() => (chosen = item)}>
    {t("notLinked")}
  </Property>
{/each}
{#if chosen}
  <FormDialog title={address} submit={t("link")} close={() => (chosen = undefined)} save={link}>
    {#if chosen.sync}
      <p>{t("linkText", { name: chosen.source.name })}</p>
    {:else}
      <TextField label={t("subject")} bind:value={subject} required {...VERBATIM} />
    {/if}
  </FormDialog>
{/if}
