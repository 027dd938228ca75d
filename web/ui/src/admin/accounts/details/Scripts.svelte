<!-- The Sieve scripts of an account, with the addresses to which they send mail. -->
<script lang="ts">
  import { canManage } from "../../forms";
  import {
    act,
    api,
    Badge,
    Button,
    Card,
    Code,
    common,
    confirmDanger,
    Dialog,
    Loaded,
    Table,
    type Resource,
    type Schema,
  } from "../../kit";
  import Targets from "./Targets.svelte";
  import { t } from "./text";

  interface Props {
    account: Schema["AccountDetails"];
    scripts: Resource<{ items: Schema["UserScriptItem"][] }>;
  }
  let { account, scripts }: Props = $props();
  const address = $derived(account.address);
  let shown = $state.raw<Schema["UserScriptText"]>();

  const show = (name: string) =>
    act(
      async () =>
        (shown = await api.get("/accounts/{address}/sieve-scripts/{name}", { path: { address, name } })),
    );
  const deactivate = (name: string) =>
    confirmDanger({
      title: t("deactivateTitle"),
      text: t("deactivateText", { name, address }),
      submit: t("deactivate"),
      run: () => api.delete("/accounts/{address}/active-sieve-script", { path: { address } }),
    });
</script>

<Card title={t("scripts")} hint={t("scriptsHint")}>
  <Loaded of={scripts}>
    {#snippet children({ items })}
      <Table
        label={t("scripts")}
        columns={[t("name"), t("sendsTo"), { label: common("actions"), hidden: true }]}
        rows={items}
        key={({ name }) => name}
        empty={t("noScripts")}
      >
        {#snippet row(script)}
          {const { name, active, in_use } = $derived(script)}
          <td>
            <div class="inline">
              {name}
              <Badge tone={in_use ? "good" : "plain"}>
                {t(active ? "active" : in_use ? "included" : "inactive")}
              </Badge>
            </div>
          </td>
          <td><Targets scripts={[script]} /></td>
          <td>
            {#if canManage(account)}
              <Button aria-label="{t('show')}: {name}" onclick={() => show(name)}>{t("show")}</Button>
              {#if active}
                <Button kind="danger" aria-label="{t('deactivate')}: {name}" onclick={() => deactivate(name)}>
                  {t("deactivate")}
                </Button>
              {/if}
            {/if}
          </td>
        {/snippet}
      </Table>
    {/snippet}
  </Loaded>
</Card>
{#if shown}
  <Dialog title={shown.name} close={() => (shown = undefined)} width="720px">
    <Code text={shown.text} />
  </Dialog>
{/if}
