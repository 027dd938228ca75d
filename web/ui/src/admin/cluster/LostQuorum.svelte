<!-- What to do without a quorum, the safest remedy first. -->
<script lang="ts">
  import { listOf } from "../../text";
  import { Card, Code } from "../kit";
  import type { Cluster } from "./states";
  import { t } from "./text";

  let { cluster }: { cluster: Cluster } = $props();
  const here = $derived(cluster.nodes.find((node) => node.here)?.name ?? "");
</script>

<Card title={t("quorumTitle")}>
  <ol class="stack">
    <li>
      <p>{t("quorumStart", { names: listOf(cluster.health.unreachable) })}</p>
      <Code text="systemctl start mailnode" />
    </li>
    <li>
      <p>{t("quorumAddress", { here })}</p>
      <Code text="mailnode node address NAME HOST:PORT" />
    </li>
    <li>
      <p>{t("quorumRecover", { here })}</p>
      <Code text="mailnode cluster recover" />
    </li>
  </ol>
</Card>

<style>
  ol {
    padding-inline-start: var(--space-5);
    list-style: decimal;
  }
  p {
    margin-block-end: var(--space-1);
  }
</style>
