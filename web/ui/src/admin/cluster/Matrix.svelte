<!-- Nodes by groups. States differ by shape as well as by colour. -->
<script lang="ts">
  import { margin, REPLICA_COLORS, replicaState, type Cluster, type ReplicaState } from "./states";
  import { groupName, t } from "./text";

  let { cluster }: { cluster: Cluster } = $props();
  const LEGEND = ["leader", "follower", "witness", "lagging", "learner", "down", "stopped"] as const;
  const legend = $derived(
    LEGEND.filter((state) => state !== "witness" || cluster.nodes.some(({ witness }) => witness)),
  );
  const SIGNS: Partial<Record<ReplicaState, string>> = {
    leader: "•",
    witness: "○",
    lagging: "~",
    down: "×",
    stopped: "!",
  };
</script>

{#snippet cell(state: ReplicaState, title?: string)}
  <i class={state} style:--color={REPLICA_COLORS[state]} data-sign={SIGNS[state]} {title}></i>
{/snippet}

<div class="stack" aria-hidden="true">
  <div class="matrix" style:--groups={cluster.shards.length}>
    <span class="name"></span>
    {#each cluster.shards as { shard } (shard)}<span class={["number muted", { minor: shard % 4 }]}>
        {shard || "D"}
      </span>{/each}
    {#each cluster.nodes as { name } (name)}
      <strong class="name">{name}</strong>
      {#each cluster.shards as shard (shard.shard)}
        {const state = $derived(replicaState(shard, name))}
        {@render cell(
          state,
          state === "absent" ? undefined : `${groupName(shard.shard)} · ${name} · ${t(state)}`,
        )}
      {/each}
    {/each}
    <span class="name muted">{t("canLose")}</span>
    {#each cluster.shards.map(margin) as left, index (index)}
      <span class="number margin tone-{left > 0 ? 'good' : left === 0 ? 'warning' : 'bad'}">
        {left < 0 ? "!" : left}
      </span>
    {/each}
  </div>
  <ul class="inline muted small">
    {#each legend as state (state)}<li class="inline">{@render cell(state)}{t(state)}</li>{/each}
  </ul>
</div>

<style>
  .matrix {
    --cells: repeat(var(--groups), minmax(0, 1fr));
    display: grid;
    grid-template-columns: fit-content(160px) var(--cells);
    align-items: center;
    gap: 3px;
  }
  .name {
    overflow: hidden;
    padding-inline-end: var(--space-3);
    font-size: var(--text-s);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .number,
  i {
    display: flex;
    align-items: center;
    justify-content: center;
    height: 23px;
    border-radius: 4px;
  }
  .number {
    font-size: 11px;
  }
  .margin {
    background: var(--tone-back);
    color: var(--tone-ink);
    font-weight: 600;
  }
  i {
    background: var(--color);
    color: var(--surface);
    font-style: normal;
    transition: background 0.6s;
  }
  i::after {
    content: attr(data-sign);
  }
  .witness {
    color: var(--ink);
  }
  .learner {
    border: 1.5px dashed var(--color);
    background: none;
  }
  .down {
    background: var(--danger-back);
    color: var(--color);
  }
  ul {
    column-gap: var(--space-4);
  }
  li i {
    width: 16px;
    height: 16px;
  }
  @media (width < 760px) {
    .matrix {
      grid-template-columns: var(--cells);
      gap: 2px 1px;
    }
    .name {
      grid-column: 1 / -1;
    }
    .minor {
      visibility: hidden;
    }
    .number,
    i {
      height: 18px;
      border-radius: 2px;
      font-size: 10px;
    }
  }
</style>
