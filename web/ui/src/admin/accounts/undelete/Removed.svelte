<!-- Removed accounts that can still be restored. -->
<script lang="ts">
  import { managesDomains } from "../../forms";
  import {
    api,
    Badge,
    Card,
    common,
    confirmDanger,
    Loaded,
    mediumDate,
    Prose,
    resource,
    RowMenu,
    Table,
    type Schema,
  } from "../../kit";
  import { erase } from "./pages";
  import RecreateDialog from "./RecreateDialog.svelte";
  import { t } from "./text";

  const accounts = resource(() => api.get("/removed-accounts"), { everyMs: 5000 });
  let chosen = $state.raw<Schema["RetainedAccount"]>();

  function menu(account: Schema["RetainedAccount"]) {
    const { address, id, removed } = account;
    const text = t("eraseAccountText", { address, time: mediumDate(removed) });
    const run = () => erase(address, { removed: id });
    return [
      { label: t("restore"), run: () => (chosen = account) },
      {
        label: t("erase"),
        danger: true,
        run: () => confirmDanger({ title: t("erase"), text, submit: t("erase"), typed: address, run }),
      },
    ];
  }
</script>

<Card title={t("removedTitle")} hint={t("removedHint")}>
  <Loaded of={accounts}>
    {#snippet children({ items })}
      <Table
        label={t("removedTitle")}
        columns={[t("address"), t("removed"), { label: common("actions"), hidden: true }]}
        rows={items}
        key={({ id }) => id}
        empty={t("noRemoved")}
      >
        {#snippet row(account)}
          <td>
            {account.address}
            {#if account.erased}<p class="small">
                <Badge tone="warning">{t("erasedEarly")}</Badge>
                <Prose text={account.erased} />
              </p>{/if}
          </td>
          <td>{mediumDate(account.removed)}</td>
          <td>
            {#if managesDomains()}<RowMenu
                label="{common('actions')}: {account.address}"
                items={menu(account)}
              />{/if}
          </td>
        {/snippet}
      </Table>
    {/snippet}
  </Loaded>
</Card>
{#if chosen}<RecreateDialog account={chosen} close={() => (chosen = undefined)} />{/if}
