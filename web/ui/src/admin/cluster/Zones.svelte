<!-- The zones, and whether each may fail. -->
<script lang="ts">
  import { Badge, Card, Table, type Schema } from "../kit";
  import { t } from "./text";

  let { zones }: { zones: Schema["ZoneItem"][] } = $props();
</script>

<Card>
  <h2>{t("zones")}</h2>
  <Table
    label={t("zones")}
    columns={[t("zone"), t("nodes"), t("state")]}
    rows={zones}
    key={({ nodes }) => nodes.join()}
  >
    {#snippet row(zone)}
      <td><strong>{zone.name}</strong></td>
      <td>{zone.nodes.join(", ")}</td>
      <td>
        <Badge tone={zone.may_fail ? "good" : "warning"}>{t(zone.may_fail ? "mayFail" : "mayNotFail")}</Badge>
        {#if zone.reason}<p class="muted small" lang="en">{zone.reason}</p>{/if}
      </td>
    {/snippet}
  </Table>
</Card>
