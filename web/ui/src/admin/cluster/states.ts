// The states in which nodes and replicas are drawn, and the next step of a rolling upgrade.
import type { Schema } from "../kit";

export type Cluster = Schema["ClusterMap"];
export type Node = Schema["ClusterNode"];
type Shard = Schema["ShardItem"];

export const NODE_TONES = {
  active: "good",
  down: "bad",
  badDisk: "bad",
  draining: "warning",
  drained: "info",
  leaving: "warning",
} as const;
export const REPLICA_COLORS = {
  leader: "var(--accent-ink)",
  follower: "color-mix(in srgb, var(--accent-ink) 36%, var(--surface))",
  witness: "color-mix(in srgb, var(--ink) 22%, var(--surface))",
  lagging: "var(--warning)",
  learner: "var(--line-strong)",
  down: "var(--danger)",
  stopped: "var(--danger)",
  absent: "var(--hover)",
};
export type ReplicaState = keyof typeof REPLICA_COLORS;

export function nodeState({ reachable, standing, leads, disk_state }: Node): keyof typeof NODE_TONES {
  if (!reachable) return "down";
  if (disk_state && disk_state !== "healthy") return "badDisk";
  return standing === "draining" && leads === 0 ? "drained" : standing;
}

export function replicaState({ replicas, leader }: Shard, name: string): ReplicaState {
  const replica = replicas.find(({ node }) => node === name);
  if (!replica) return "absent";
  if (!replica.reachable) return "down";
  if (replica.obstacle === "behind") return "lagging";
  if (replica.stopped || replica.obstacle) return "stopped";
  if (leader === name) return "leader";
  if (!replica.voter) return "learner";
  return replica.witness ? "witness" : "follower";
}

/** How many more voters the group can lose; negative when no majority could commit. */
export function margin({ replicas }: Shard): number {
  const voters = replicas.filter(({ voter }) => voter);
  return (
    voters.filter(({ reachable, stopped, obstacle }) => reachable && !stopped && !obstacle).length -
    Math.floor(voters.length / 2) -
    1
  );
}

export const UPGRADE_STEPS = ["wait", "drain", "install", "undrain"] as const;
export const releaseOf = ({ version, format }: Node) => `${version}-${format}`;

/** `from` is the `releaseOf` the nodes before the upgrade. Returns `null` when it is complete. */
export function nextUpgradeStep({ nodes, shards, health }: Cluster, from: string) {
  const isOld = (node: Node) => node.outdated || releaseOf(node) === from;
  const node = nodes.find(({ standing }) => standing === "draining") ?? nodes.find(isOld);
  if (!node) return null;
  const at = (step: (typeof UPGRADE_STEPS)[number]) => ({ node, step });
  if (!node.reachable || (nodes.length === 1 && isOld(node))) return at("install");
  if (!isOld(node)) return at("undrain");
  const isBehind = (other: Node) =>
    !other.reachable || shards.some((shard) => replicaState(shard, other.name) === "lagging");
  const isNeeded = nodes.length > 2 && health.critical.includes(node.name);
  const isBlocked = health.state === "no-quorum" || health.state === "stalled";
  if (isNeeded || isBlocked || nodes.some(isBehind)) return at("wait");
  return at(node.standing === "draining" && node.leads === 0 ? "install" : "drain");
}
