<!-- The progress of drains, removals and moves. -->
<script lang="ts">
  import { Progress } from "../kit";
  import Moves from "./Moves.svelte";
  import type { Cluster } from "./states";
  import { t } from "./text";

  let { cluster }: { cluster: Cluster } = $props();
  const max = $derived(cluster.shards.length);
</script>

{#snippet bar(kind: "draining" | "leaving", name: string, count: number)}
  {const label = $derived(t(`${kind}Progress`, { name, count }))}
  <div class="stack" style:gap="var(--space-1)">
    <p>{label}</p>
    <Progress {label} value={max - count} {max} />
  </div>
{/snippet}

{#each cluster.nodes as node (node.name)}
  {#if node.standing === "leaving"}{@render bar("leaving", node.name, node.member_of)}
  {:else if node.reachable && node.standing === "draining" && node.leads > 0}{@render bar(
      "draining",
      node.name,
      node.leads,
    )}{/if}
{/each}
{#if cluster.moves.length > 0}
  <details>
    <summary>{t("moving", { count: cluster.moves.length })}</summary><Moves moves={cluster.moves} />
  </details>
{/if}
