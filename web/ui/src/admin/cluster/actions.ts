// Changes to a node.
import { act, api, common, confirmDanger } from "../kit";
import type { Cluster, Node } from "./states";
import { t } from "./text";

export const drain = ({ name }: Node) =>
  confirmDanger({
    title: t("drainTitle", { name }),
    text: t("drainText", { name }),
    submit: t("drain"),
    run: () => api.post("/nodes/{name}/drain", { path: { name } }),
  });

export const undrain = ({ name }: Node) => act(() => api.post("/nodes/{name}/undrain", { path: { name } }));

export function removalText({ nodes }: Cluster, { name, member_of }: Node): string {
  const remaining = nodes.filter((node) => node.name !== name && node.standing !== "leaving");
  return `${t("removeText", { name, count: member_of })} ${remaining.length < 3 ? t("removeLast") : ""}`;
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
