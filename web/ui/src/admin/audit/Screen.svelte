<!-- Who changed what, newest first. -->
<script lang="ts">
  import {
    api,
    Badge,
    Card,
    Loaded,
    mediumDate,
    Notice,
    Page,
    paged,
    Pager,
    route,
    SearchBox,
    setQuery,
    Table,
  } from "../kit";
  import { t } from "./text";

  const q = $derived(route.query.q ?? "");
  let unavailable = $state<string[]>([]);
  const list = paged(async (cursor) => {
    const query = { search: q || undefined, limit: 50 };
    let page = await api.get("/audit", { query: { ...query, cursor } });
    // A request reads a bounded number of records, so an empty page need not be the last.
    while (page.items.length === 0 && page.next)
      page = await api.get("/audit", { query: { ...query, cursor: page.next } });
    unavailable = page.unavailable;
    return page;
  });
  const interfaceName = (name: string) =>
    name === "cli" || name === "api" || name === "console" || name === "job" ? t(name) : name;
</script>

<Page title={t("title")} hint={t("hint")}>
  <Card>
    <SearchBox label={t("search")} value={q} search={(q) => setQuery({ q })} />
    {#if unavailable.length > 0}<Notice tone="warning">
        {t("unavailable", { groups: unavailable.join(", ") })}
      </Notice>{/if}
    <Loaded of={list}>
      {#snippet children(rows)}
        <Table
          label={t("title")}
          columns={[t("action"), t("actor"), t("origin"), t("time")]}
          {rows}
          empty={t(q ? "noMatch" : "empty")}
        >
          {#snippet row(item)}
            <td>
              <div>
                <span class="mono">{item.action}</span>
                {#if item.unfinished}<Badge tone="warning">{t("unfinished")}</Badge>{/if}
              </div>
            </td>
            <td>{item.actor}</td>
            <td>
              <div>
                {interfaceName(item.interface)}
                <p class="muted small">{[item.peer, item.node].filter(Boolean).join(" → ")}</p>
              </div>
            </td>
            <td><time datetime={item.time} title={item.time}>{mediumDate(item.time)}</time></td>
          {/snippet}
        </Table>
        <Pager {list} />
      {/snippet}
    </Loaded>
  </Card>
</Page>

<style>
  time {
    white-space: nowrap;
  }
  @media (width >= 760px) {
    td:first-child {
      width: 42%;
    }
  }
</style>
