<!-- Removes a node in favour of another one. -->
<script lang="ts">
  import { api, FormDialog, Notice, SelectField } from "../kit";
  import { removalText } from "./actions";
  import type { Cluster, Node } from "./states";
  import { t } from "./text";

  let { cluster, node, close }: { cluster: Cluster; node: Node; close: () => void } = $props();
  const others = $derived(
    cluster.nodes.filter(
      ({ name, reachable, standing }) => name !== node.name && reachable && standing === "active",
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
  <p>{t("replaceHint")}</p>
  <SelectField
    label={t("successor")}
    bind:value={successor}
    options={others.map(({ name }) => [name, name])}
  />
  <Notice tone="warning">{removalText(cluster, node)}</Notice>
</FormDialog>
