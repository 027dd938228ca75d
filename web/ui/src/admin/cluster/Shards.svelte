<!-- Where the replicas are, as a picture and as a table, and how to move them. -->
<script lang="ts">
  import { act, api, Button, Card, Dialog, FormDialog, number, showToast, Table, type Schema } from "../kit";
  import Matrix from "./Matrix.svelte";
  import Moves from "./Moves.svelte";
  import { margin, replicaState, type Cluster } from "./states";
  import { groupName, t } from "./text";

  let { cluster, mayChange }: { cluster: Cluster; mayChange: boolean } = $props();
  let hasTable = $state(false);
  let plan: Schema["MoveItem"][] = $state([]);
  const rebalance = (dry_run: boolean) => api.post("/shards/rebalance", { body: { dry_run } });

  async function preview() {
    plan = (await rebalance(true))?.items ?? [];
    if (plan.length === 0) showToast(t("balanced"));
  }
  function describe(shard: Schema["ShardItem"], { node, lag }: Schema["ReplicaItem"]): string {
    const state = replicaState(shard, node);
    if (state === "down" || state === "stopped" || state === "learner" || state === "witness")
      return `${node} (${t(state)})`;
    return state === "lagging" ? `${node} (${t("behind", { count: lag ?? 0 })})` : node;
  }
</script>

<Card title={t("shards")} hint={t("shardsHint")}>
  {#snippet actions()}
    <Button onclick={() => (hasTable = true)}>{t("table")}</Button>
    {#if mayChange && cluster.nodes.length > 1}<Button onclick={() => act(preview)}>
        {t("rebalance")}
      </Button>{/if}
  {/snippet}
  <Matrix {cluster} />
</Card>
{#if hasTable}
  <Dialog title={t("shards")} width="820px" close={() => (hasTable = false)}>
    <Table
      label={t("shards")}
      columns={[t("group"), t("leader"), t("replicas"), t("term"), t("canLose")]}
      rows={cluster.shards}
    >
      {#snippet row(shard)}
        <td style:white-space="nowrap">{groupName(shard.shard)}</td>
        <td>{shard.leader ?? "–"}</td>
        <td>{shard.replicas.map((replica) => describe(shard, replica)).join(", ")}</td>
        <td>{number(shard.term ?? 0)}</td>
        <td>{margin(shard) < 0 ? t("noQuorum") : margin(shard)}</td>
      {/snippet}
    </Table>
  </Dialog>
{/if}
{#if plan.length > 0}
  <FormDialog
    title={t("rebalance")}
    submit={t("rebalance")}
    save={() => rebalance(false)}
    close={() => (plan = [])}
  >
    <Moves moves={plan} />
  </FormDialog>
{/if}
