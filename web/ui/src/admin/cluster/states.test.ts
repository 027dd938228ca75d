import { expect, test } from "vitest";
import { margin, nextUpgradeStep, replicaState, type Cluster, type Node } from "./states";

function next(changes: Partial<Node>[], critical: string[] = []) {
  const old = { version: "1.0", format: 1, reachable: true, standing: "active", leads: 11 };
  const nodes = changes.map((change, index) => ({ ...old, name: `n${index + 1}`, ...change }));
  const found = nextUpgradeStep({ nodes, shards: [], health: { critical } } as unknown as Cluster, "1.0-1");
  return found && `${found.step} ${found.node.name}`;
}
const drained = { standing: "draining", leads: 0 } as const;
const upgraded = { version: "1.1" };

test("a replica that could not commit is no reserve", () => {
  const sound = { voter: true, witness: false, reachable: true, stopped: false };
  const replicas = ["a", "b", "c"].map((node) => ({ node, ...sound }));
  expect(margin({ shard: 1, term: 1, replicas })).toBe(1);
  const shard = {
    shard: 1,
    term: 1,
    replicas: [...replicas.slice(1), { ...replicas[0], obstacle: "disk" as const }],
  };
  expect([margin(shard), replicaState(shard, "a")]).toEqual([0, "stopped"]);
});

test("a witness is not drawn as a copy of the mail", () => {
  const replica = { node: "w", voter: true, witness: true, reachable: true, stopped: false };
  const state = (change: object) =>
    replicaState({ shard: 1, term: 1, replicas: [{ ...replica, ...change }] }, "w");
  expect([{}, { witness: false }, { reachable: false }].map(state)).toEqual(["witness", "follower", "down"]);
});

test("an upgrade finishes one node before it begins the next", () => {
  expect(next([{}, {}, {}])).toBe("drain n1");
  expect(next([{ ...drained, leads: 2 }, {}, {}])).toBe("drain n1");
  expect(next([drained, {}, {}])).toBe("install n1");
  expect(next([{ ...drained, ...upgraded }, {}, {}])).toBe("undrain n1");
  expect(next([upgraded, {}, {}])).toBe("drain n2");
  expect(next([upgraded, upgraded, upgraded])).toBe(null);
});

test("an upgrade restarts no node that the cluster needs, unless it always needs it", () => {
  expect(next([drained, { reachable: false }, {}])).toBe("wait n1");
  expect(next([drained, {}, {}], ["n1"])).toBe("wait n1");
  expect(next([drained, {}], ["n1", "n2"])).toBe("install n1");
  expect(next([{}], ["n1"])).toBe("install n1");
});
