<!-- Replicas that move, or would. -->
<script lang="ts">
  import { Table, type Schema } from "../kit";
  import { groupName, t } from "./text";

  let { moves }: { moves: Schema["MoveItem"][] } = $props();
</script>

<Table label={t("replicas")} columns={[t("group"), t("from"), t("to")]} rows={moves}>
  {#snippet row({ shard, from, to })}<td>{groupName(shard)}</td><td>{from ?? "–"}</td><td>
      {to ?? "–"}
    </td>{/snippet}
</Table>
