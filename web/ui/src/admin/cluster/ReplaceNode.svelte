<!-- Removes a node in favour of another one. -->
<script lang="ts">
  import { api, FormDialog, Notice, SelectField } from "../kit";
  import { removalText } from "./actions";
  import type { Cluster, Node } from "./states";
  import { t } from "./text";

  let { cluster, node, close }: { cluster: Cluster; node: Node; close: () => void } = $props();
  const holds = ({ replicas }: Cluster["shards"][number], name: string) =>
    replicas.some((at) => at.node === name);
  // With a node that has them all, this would be a plain removal.
  const lacksShard = (name: string) =>
    cluster.shards.some((shard) => holds(shard, node.name) && !holds(shard, name));
  const others = $derived(
    cluster.nodes.filter(
      ({ name, reachable, standing, witness }) =>
        lacksShard(name) && reachable && standing === "active" && (!witness || node.witness),
    ),
  );
  let successor = $state("");
  const save = () =>
    api.post("/nodes/{name}/replace", { path: { name: node.name }, body: { new: successor } });
</script>

<FormDialog
  title={t("replaceTitle", { name: node.name })}
  submit={t("replace")}
  danger
  disabled={!successor}
  {save}
  {close}
>
  {#if others.length === 0}<p>{t("noSuccessor")}</p>{:else}
    <p>{t("replaceHint")}</p>
    <SelectField
      label={t("successor")}
      bind:value={successor}
      options={others.map(({ name }) => [name, name])}
    />
    <Notice tone="warning">{removalText(cluster, node)}</Notice>
  {/if}
</FormDialog>
