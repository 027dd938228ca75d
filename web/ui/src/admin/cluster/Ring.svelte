<!-- The nodes on a circle, each as a dial with a segment for every replica. Lines join nodes that share a shard.
     The tables have the same facts for screen readers. -->
<script lang="ts">
  import Eye from "@lucide/svelte/icons/eye";
  import Pause from "@lucide/svelte/icons/pause";
  import Server from "@lucide/svelte/icons/server";
  import Unplug from "@lucide/svelte/icons/unplug";
  import { NODE_TONES, nodeState, REPLICA_COLORS, replicaState, type Cluster } from "./states";

  let { cluster }: { cluster: Cluster } = $props();
  const WIDTH = 380;
  const LABEL_HEIGHT = 24;
  const ORDER = Object.keys(REPLICA_COLORS);
  const count = $derived(cluster.nodes.length);
  const orbit = $derived(count === 1 ? 0 : Math.min(155, 70 + 12 * count));
  const radius = $derived(count === 1 ? 60 : Math.min(48, 290 / count));
  const places = $derived(
    cluster.nodes.map((node, index) => {
      const angle = (2 * Math.PI * (index - (count % 2 ? 0 : 0.5))) / count;
      return { node, x: orbit * Math.sin(angle), y: -orbit * Math.cos(angle) * (count > 8 ? 1.25 : 1) };
    }),
  );
  const top = $derived(Math.min(...places.map(({ y }) => y)) - radius - LABEL_HEIGHT);
  const bottom = $derived(Math.max(...places.map(({ y }) => y)) + radius + LABEL_HEIGHT);
  const pairs = $derived(
    places.flatMap((one, index) => places.slice(index + 1).map((other) => [one, other])),
  );
  const links = $derived(
    pairs.filter((pair) =>
      cluster.shards.some(
        (shard) => shard.shard > 0 && pair.every(({ node }) => replicaState(shard, node.name) !== "absent"),
      ),
    ),
  );

  const segments = (name: string) =>
    cluster.shards
      .map((shard) => replicaState(shard, name))
      .sort((one, other) => ORDER.indexOf(one) - ORDER.indexOf(other));

  /** The node with the most replicas has a full dial. */
  const slots = $derived(
    Math.max(
      2,
      ...cluster.nodes.map(({ name }) => segments(name).filter((state) => state !== "absent").length),
    ),
  );

  function arc(index: number): string {
    const size = radius * 0.86;
    const [from, to] = [0.1, 0.9].map((part) => (2 * Math.PI * (index + part)) / slots);
    const point = (angle: number) => `${size * Math.sin(angle)} ${-size * Math.cos(angle)}`;
    return `M ${point(from)} A ${size} ${size} 0 0 1 ${point(to)}`;
  }
  /** Names tend to differ at the end of their first label. */
  function shorten(name: string): string {
    const [label, length] = [name.split(".")[0], count > 4 ? 8 : 18];
    return label.length > length ? `…${label.slice(1 - length)}` : label;
  }
</script>

<svg viewBox="{-WIDTH / 2} {top} {WIDTH} {bottom - top}" aria-hidden="true">
  {#each links as [one, other] (`${one.node.name} ${other.node.name}`)}
    <line
      x1={one.x}
      y1={one.y}
      x2={other.x}
      y2={other.y}
      stroke-width={count > 5 ? 1 : 2}
      class={{ broken: !one.node.reachable || !other.node.reachable }}
    />
  {/each}
  {#each places as { node, x, y } (node.name)}
    {const Icon = $derived(
      !node.reachable ? Unplug : node.standing !== "active" ? Pause : node.witness ? Eye : Server,
    )}
    <g transform="translate({x} {y})" class="tone-{NODE_TONES[nodeState(node)]}">
      <circle r={radius + 4} fill="var(--surface)" />
      <circle r={radius * 0.62} fill="var(--tone-back)" />
      {#each segments(node.name).slice(0, slots) as state, index (index)}
        <path d={arc(index)} stroke-width={radius * 0.24} style:stroke={REPLICA_COLORS[state]} />
      {/each}
      <Icon x={-radius * 0.3} y={-radius * 0.3} size={radius * 0.6} color="var(--tone)" strokeWidth={1.7} />
      <text y={y < -1 ? -radius - 7 : radius + 17}>{shorten(node.name)}</text>
    </g>
  {/each}
</svg>

<style>
  svg {
    width: 100%;
    max-width: 400px;
    margin-inline: auto;
  }
  line {
    stroke: color-mix(in srgb, var(--accent-ink) 40%, transparent);
  }
  .broken {
    stroke: var(--danger);
    stroke-dasharray: 3 6;
  }
  path {
    fill: none;
    transition: stroke 0.6s;
  }
  text {
    fill: var(--ink);
    stroke: var(--surface);
    stroke-width: 4px;
    paint-order: stroke;
    font-size: 14px;
    font-weight: 600;
    text-anchor: middle;
  }
</style>
