// Changes to a node.
import { act, api, common, confirmDanger } from "../kit";
import type { Cluster, Node } from "./states";
import { t } from "./text";

const quorumWarning = ({ health }: Cluster, name: string) =>
  health.critical.includes(name) ? t("needed", { name }) : "";

const zoneWarning = ({ zones }: Cluster, name: string) =>
  zones?.some((zone) => zone.may_fail && !zone.nodes.includes(name)) ? t("zonesAtRisk", { name }) : "";

export const drain = (cluster: Cluster, { name, witness }: Node) =>
  confirmDanger({
    title: t("drainTitle", { name }),
    text: [
      t(witness ? "drainWitness" : "drainText", { name }),
      quorumWarning(cluster, name) || zoneWarning(cluster, name),
    ].join(" "),
    submit: t("drain"),
    run: () => api.post("/nodes/{name}/drain", { path: { name } }),
  });

export const undrain = ({ name }: Node) => act(() => api.post("/nodes/{name}/undrain", { path: { name } }));

export function removalText(cluster: Cluster, { name, member_of, witness }: Node): string {
  const remaining = cluster.nodes.filter((node) => node.name !== name && node.standing !== "leaving");
  const zones = cluster.zones ?? [];
  const zonesLeft = zones.filter(({ nodes }) => remaining.some((node) => nodes.includes(node.name))).length;
  return [
    t("removeText", { name, count: member_of }),
    witness ? "" : t("removeRecords"),
    remaining.length < 3 ? t("removeLast") : "",
    remaining.length >= 3 && zones.length > 2 && zonesLeft === 2 ? t("removeLastOfZone") : "",
    quorumWarning(cluster, name),
  ].join(" ");
}

export function remove(cluster: Cluster, node: Node) {
  const { name } = node;
  return confirmDanger({
    title: t("removeTitle", { name }),
    text: removalText(cluster, node),
    submit: common("remove"),
    typed: name,
    run: () => api.delete("/nodes/{name}", { path: { name } }),
  });
}
