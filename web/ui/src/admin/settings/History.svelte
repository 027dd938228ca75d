<!-- The latest changes of the settings, each of which can be reverted. -->
<script lang="ts">
  import { isAdmin } from "../forms";
  import { api, Button, Card, common, Facts, Loaded, mediumDate, resource, Table } from "../kit";
  import ChangeDialog from "./ChangeDialog.svelte";
  import { reverted } from "./revert";
  import { t } from "./text";

  const loaded = resource(() => Promise.all([api.get("/settings/history"), api.get("/settings")]));
  let chosen = $state.raw<{ title: string; values: Record<string, string[]> }>();
</script>

<Card title={t("history")} hint={t("historyHint")}>
  <Loaded of={loaded}>
    {#snippet children([history, settings])}
      <Table
        label={t("history")}
        columns={[t("change"), t("actor"), t("time"), { label: common("actions"), hidden: true }]}
        rows={history.items}
        empty={t("noHistory")}
      >
        {#snippet row({ revision, time, node, actor, changes })}
          {const values = $derived(reverted(changes, settings.items))}
          {const title = $derived(t("revertTitle", { revision }))}
          <td>
            {#each changes as { name, removed, added } (name)}
              <div class="inline mono">
                {name}
                {#if removed.length > 0}<del>− {removed.join(", ")}</del>{/if}
                {#if added.length > 0}<ins>+ {added.join(", ")}</ins>{/if}
              </div>
            {/each}
          </td><td>{actor}</td>
          <td>
            {mediumDate(time)}
            <p class="muted small">{t("revision", { revision, node })}</p>
          </td>
          <td>
            {#if isAdmin() && values}<Button aria-label={title} onclick={() => (chosen = { title, values })}>
                {t("revert")}
              </Button>{/if}
          </td>
        {/snippet}
      </Table>
    {/snippet}
  </Loaded>
</Card>
{#if chosen}
  <ChangeDialog {...chosen} submit={t("revert")} close={() => (chosen = undefined)}>
    <p>{t("revertText")}</p>
    <Facts
      items={Object.entries(chosen.values).map(([name, value]) => [name, value.join(", ") || t("default")])}
    />
  </ChangeDialog>
{/if}

<style>
  del,
  ins {
    color: var(--good);
    text-decoration: none;
  }
  del {
    color: var(--danger);
  }
  @media (width >= 760px) {
    td:first-child {
      width: 45%;
    }
  }
</style>
