<!-- Searches accounts. -->
<script lang="ts">
  import { binarySize, DomainFilter, messageCount, QuerySelect, roleName } from "../forms";
  import {
    api,
    Badge,
    Card,
    Checkbox,
    href,
    Loaded,
    paged,
    Pager,
    route,
    SearchBox,
    setQuery,
    Table,
    Time,
  } from "../kit";
  import LastLogin from "./LastLogin.svelte";
  import { t } from "./text";

  const ORDERS = ["size", "last-login"] as const;

  const { q = "", domain, roles } = $derived(route.query);
  const sort = $derived(ORDERS.find((order) => order === route.query.sort));
  let total = $state(0);
  const list = paged(async (cursor) => {
    const page = await api.get("/accounts", {
      query: { q, domain, has_role: roles ? true : undefined, sort, cursor },
    });
    total = page.total;
    return page;
  });
</script>

<Card>
  <div class="inline">
    <SearchBox label={t("search")} value={q} search={(q) => setQuery({ q })} />
    <DomainFilter />
    <QuerySelect
      label={t("order")}
      name="sort"
      options={[
        ["", t("byAddress")],
        ["size", t("bySize")],
        ["last-login", t("byLastLogin")],
      ]}
    />
    <Checkbox
      label={t("withRole")}
      bind:checked={() => !!roles, (isOn) => setQuery({ roles: isOn ? "1" : "" })}
    />
  </div>
  <Loaded of={list}>
    {#snippet children(rows)}
      <Table
        label={t("title")}
        columns={[
          t("address"),
          t("role"),
          ...[t("used"), t("lastLogin"), t("created")].map((label) => ({ label, end: true })),
        ]}
        {rows}
        key={({ id }) => id}
        empty={t(q || roles ? "noMatch" : "empty")}
      >
        {#snippet row({
          address,
          name,
          role,
          enabled,
          shared,
          sources,
          used_bytes,
          used_messages,
          last_login,
          created,
        })}
          <td>
            <div class="inline">
              <a href={href(["accounts", address])}>{address}</a>
              {#if !enabled}<Badge tone="warning">{t("disabled")}</Badge>{/if}
              {#if shared}<Badge tone="plain">{t("shared")}</Badge>{/if}
              {#each sources ?? [] as source, index (index)}<Badge>{source}</Badge>{/each}
            </div>
            <p class="muted small">{name}</p>
          </td>
          <td class="muted">
            {#if role}<Badge tone="info">{roleName(role)}</Badge>{:else}{roleName()}{/if}
          </td>
          <td title={typeof used_messages === "number" ? messageCount(used_messages) : undefined}>
            {typeof used_bytes === "number" ? binarySize(used_bytes) : "–"}
          </td>
          <td class="muted"><LastLogin day={last_login} /></td>
          <td class="muted"><Time at={created} /></td>
        {/snippet}
      </Table>
      {#if total > 0 && !q && !roles}<p class="muted small">{t("total", { count: total })}</p>{/if}
      <Pager {list} />
    {/snippet}
  </Loaded>
</Card>
