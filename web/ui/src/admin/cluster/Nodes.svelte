<!-- The nodes with their figures and actions. -->
<script lang="ts">
  import { Badge, common, fileSize, number, Progress, RowMenu, Table, type MenuItem } from "../kit";
  import { drain, remove, undrain } from "./actions";
  import ReplaceNode from "./ReplaceNode.svelte";
  import { NODE_TONES, nodeState, type Cluster, type Node } from "./states";
  import { t } from "./text";

  let { cluster, mayChange }: { cluster: Cluster; mayChange: boolean } = $props();
  let replaced: Node | null = $state(null);
  const isAlone = $derived(cluster.nodes.length === 1);
  const figures = $derived(
    [...(isAlone ? [] : [t("leads"), t("lag")]), t("free")].map((label) => ({ label, end: true })),
  );

  function actionsOf(node: Node): MenuItem[] {
    if (!mayChange || node.standing === "leaving") return [];
    const back = node.standing === "draining" ? { label: t("undrain"), run: () => undrain(node) } : null;
    if (isAlone) return back ? [back] : [];
    return [
      back ?? { label: t("drain"), run: () => drain(cluster, node) },
      { label: t("replace"), danger: true, separated: true, run: () => (replaced = node) },
      { label: common("remove"), danger: true, run: () => remove(cluster, node) },
    ];
  }
</script>

<Table
  label={t("nodes")}
  columns={[t("node"), t("state"), ...figures, { label: common("actions"), hidden: true }]}
  rows={cluster.nodes}
  key={({ name }) => name}
>
  {#snippet row(node)}
    {const { name, disk } = $derived(node)}
    <td>
      <strong>{name}</strong>
      <Badge tone={node.outdated ? "warning" : "plain"}>{node.version}</Badge>
      {#if node.witness}<Badge tone="info">{t("witness")}</Badge>{/if}
      {#if node.zone}<Badge tone="info">{node.zone}</Badge>{/if}
      <p class="muted small">{node.address}</p>
    </td>
    <td><Badge tone={NODE_TONES[nodeState(node)]}>{t(nodeState(node))}</Badge></td>
    {#if !isAlone}
      <td>{t("leadsOf", { leads: node.leads, groups: node.member_of })}</td>
      <td>{node.lag == null || !node.reachable ? "–" : number(node.lag)}</td>
    {/if}
    <td>
      {#if disk}
        {fileSize(disk.free_bytes)}
        <Progress
          label={t("diskOf", { name })}
          value={disk.total_bytes - disk.free_bytes}
          max={disk.total_bytes}
        />
      {:else}–{/if}
    </td>
    <td><RowMenu label={t("actionsOf", { name })} items={actionsOf(node)} /></td>
  {/snippet}
</Table>
{#if replaced}<ReplaceNode {cluster} node={replaced} close={() => (replaced = null)} />{/if}
