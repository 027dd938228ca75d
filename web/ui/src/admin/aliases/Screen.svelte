<!-- Searches aliases and lists. -->
<script lang="ts">
  import { DomainFilter, Excerpt, managesDomains, showWarnings } from "../forms";
  import {
    api,
    Badge,
    Button,
    Card,
    common,
    confirmDanger,
    Loaded,
    Page,
    paged,
    Pager,
    route,
    RowMenu,
    SearchBox,
    setQuery,
    Table,
    type Schema,
  } from "../kit";
  import AliasDialog from "./AliasDialog.svelte";
  import { t } from "./text";

  const q = $derived(route.query.q ?? "");
  const list = paged((cursor) =>
    api.get("/aliases", { query: { q, domain: route.query.domain || undefined, cursor } }),
  );
  let edited = $state.raw<{ alias?: Schema["AliasItem"] }>();
  /** The targets of the alias that is about to be removed. */
  let doomed = $state.raw<string[]>([]);

  /** A list that has lost its last member names only itself. */
  const isEmptied = ({ address, targets }: Schema["AliasItem"]) => targets.join() === address;
  const senderName = (name: string) =>
    name === "anyone" || name === "members" || name === "accounts" ? t(name) : name;

  function menu(alias: Schema["AliasItem"]) {
    const { address, targets } = alias;
    const text = t("removeText", { address, target: targets[0], count: targets.length });
    const run = () => api.delete("/aliases/{address}", { path: { address } }).then(showWarnings);
    return [
      { label: common("edit"), run: () => (edited = { alias }) },
      {
        label: common("remove"),
        danger: true,
        run() {
          doomed = targets;
          void confirmDanger({ title: t("remove"), text, details: members, submit: t("remove"), run });
        },
      },
    ];
  }
</script>

{#snippet members()}{#if doomed.length > 1}<Excerpt items={doomed} shown={20} />{/if}{/snippet}

<Page title={t("title")} hint={t("hint")}>
  {#snippet actions()}
    {#if managesDomains()}<Button kind="primary" onclick={() => (edited = {})}>{t("add")}</Button>{/if}
  {/snippet}
  <Card>
    <div class="inline">
      <SearchBox label={t("search")} value={q} search={(q) => setQuery({ q })} /><DomainFilter />
    </div>
    <Loaded of={list}>
      {#snippet children(rows)}
        <Table
          label={t("title")}
          columns={[t("address"), t("targets"), t("senders"), { label: common("actions"), hidden: true }]}
          {rows}
          key={({ address }) => address}
          empty={t(q ? "noMatch" : "empty")}
        >
          {#snippet row(alias)}
            <td>{alias.address}</td>
            <td>
              <div>
                {#if isEmptied(alias)}<Badge tone="warning">{t("nobody")}</Badge>{:else}<Excerpt
                    items={alias.targets}
                  />{/if}
                {#if alias.dead_ends?.length}<p class="small">
                    {t("deadEnds")}
                    <Excerpt items={alias.dead_ends} />
                  </p>{/if}
              </div>
            </td>
            <td>
              {#if alias.senders?.length === 0}<Badge tone="warning">{t("nobody")}</Badge>{:else}<Excerpt
                  items={(alias.senders ?? ["anyone"]).map(senderName)}
                />{/if}
            </td>
            <td>
              {#if managesDomains()}<RowMenu
                  label="{common('actions')}: {alias.address}"
                  items={menu(alias)}
                />{/if}
            </td>
          {/snippet}
        </Table>
        <Pager {list} />
      {/snippet}
    </Loaded>
  </Card>
</Page>
{#if edited}<AliasDialog alias={edited.alias} close={() => (edited = undefined)} />{/if}

<style>
  p {
    color: var(--danger);
  }
  @media (width >= 760px) {
    td:nth-child(2) {
      width: 45%;
    }
  }
</style>
