<!-- The times that the backup can restore. -->
<script lang="ts">
  import { api, Card, fileSize, Loaded, mediumDate, resource, Table } from "../kit";
  import { t } from "./text";

  const generations = resource(() => api.get("/backup/generations"));
</script>

<Card title={t("generations")}>
  <Loaded of={generations}>
    {#snippet children({ items })}
      <Table
        label={t("generations")}
        columns={[t("from"), t("until"), { label: t("size"), end: true }]}
        rows={items.toReversed()}
      >
        {#snippet row({ from, until, gaps, bytes })}
          <td>
            {from ? mediumDate(from) : t("incomplete")}
            {#each gaps as gap, index (index)}<p class="muted small">
                {t("gap", { from: mediumDate(gap.from), until: mediumDate(gap.until) })}
              </p>{/each}
          </td>
          <td>{until && mediumDate(until)}</td>
          <td>{fileSize(bytes)}</td>
        {/snippet}
      </Table>
    {/snippet}
  </Loaded>
</Card>
