<!-- Every quota that is set. -->
<script lang="ts">
  import { binarySize, isAdmin, QuerySelect, QuotaDialog, quotaText } from "../forms";
  import { api, Button, Card, common, href, Loaded, paged, Pager, route, Table, type Schema } from "../kit";
  import { t } from "./text";

  type Quota = Pick<Schema["QuotaItem"], "of" | "bytes" | "messages"> & { used_bytes?: number | null };
  const PAGE_ROWS = 50;

  const list = paged<Quota>(async (cursor = "0") => {
    const isBySize = route.query.sort === "size";
    const { items } = await api.get("/quotas");
    if (items.length === 0) return { items: [{ of: "default", bytes: null, messages: null }] };
    if (isBySize) items.sort((one, other) => (other.used_bytes ?? -1) - (one.used_bytes ?? -1));
    const end = Number(cursor) + PAGE_ROWS;
    return { items: items.slice(Number(cursor), end), next: end < items.length ? String(end) : null };
  });
  let edited = $state.raw<Quota>();
</script>

<Card title={t("quotas")} hint={t("quotasHint")}>
  {#snippet actions()}
    <QuerySelect
      label={t("order")}
      name="sort"
      options={[
        ["", t("byScope")],
        ["size", t("bySize")],
      ]}
    />
  {/snippet}
  <Loaded of={list}>
    {#snippet children(rows)}
      <Table
        label={t("quotas")}
        columns={[
          t("appliesTo"),
          t("limit"),
          { label: t("used"), end: true },
          { label: common("actions"), hidden: true },
        ]}
        {rows}
      >
        {#snippet row(quota)}
          {const { of } = $derived(quota)}
          <td>
            {#if of === "default"}{t(of)}{:else}<a
                href={href(of.includes("@") ? ["accounts", of] : ["domains", of, "options"])}
              >
                {of}
              </a>{/if}
          </td>
          <td>{quotaText(quota)}</td>
          <td>
            {#if typeof quota.used_bytes === "number"}{binarySize(quota.used_bytes)}{/if}
          </td>
          <td>
            {#if isAdmin()}<Button
                aria-label="{common('edit')}: {of === 'default' ? t(of) : of}"
                onclick={() => (edited = quota)}
              >
                {common("edit")}
              </Button>{/if}
          </td>
        {/snippet}
      </Table>
      <Pager {list} />
    {/snippet}
  </Loaded>
</Card>
{#if edited}<QuotaDialog quota={edited} close={() => (edited = undefined)} />{/if}
