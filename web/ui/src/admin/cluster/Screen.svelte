<!-- The live picture of the cluster, or at `#/cluster/upgrade` the steps of a rolling upgrade. -->
<script lang="ts">
  import Attention from "../health/Attention.svelte";
  import Health from "../health/Health.svelte";
  import { api, Button, Card, hasRole, Loaded, Page, resource, route } from "../kit";
  import AddNode from "./AddNode.svelte";
  import LostQuorum from "./LostQuorum.svelte";
  import Nodes from "./Nodes.svelte";
  import Operations from "./Operations.svelte";
  import Ring from "./Ring.svelte";
  import Shards from "./Shards.svelte";
  import { t } from "./text";
  import Upgrade from "./Upgrade.svelte";
  import Verification from "./Verification.svelte";
  import Zones from "./Zones.svelte";

  /** The picture shows these itself. */
  const DRAWN = ["no-quorum", "node-down", "draining", "leaving", "no-margin", "learners", "zone", "other"];
  const collator = new Intl.Collator("en", { numeric: true });
  const map = resource(
    async () => {
      const cluster = await api.get("/cluster");
      cluster.nodes.sort((one, other) => collator.compare(one.name, other.name));
      return cluster;
    },
    { everyMs: 3000 },
  );
  const isUpgrade = $derived(route.parts[0] === "upgrade");
  const hasQuorum = $derived(map.value?.health.state !== "no-quorum");
  const mayChange = $derived(
    hasRole("admin") && (hasQuorum || !map.value?.health.blocked_shards.includes(0)),
  );
  /** A single node leads every group, so a picture of them says nothing. */
  const isAlone = $derived(map.value?.nodes.length === 1);
  let isAdding = $state(false);
</script>

<Page
  {...isUpgrade
    ? { title: t("upgradeTitle"), hint: t("upgradeHint"), back: "#/cluster" }
    : { title: t("title") }}
>
  {#snippet actions()}
    {#if mayChange && !isUpgrade}
      <a class="button" href="#/cluster/upgrade">{t("upgrade")}</a>
      <Button kind="primary" onclick={() => (isAdding = true)}>{t("add")}</Button>
    {/if}
  {/snippet}
  <Loaded of={map}>
    {#snippet children(cluster)}
      <Health health={cluster.health} isStale={map.error !== null} />
      {#if isUpgrade}
        <Upgrade {cluster} {mayChange} />
      {:else}
        {#if !hasQuorum && cluster.health.unreachable.length > 0}<LostQuorum {cluster} />{/if}
        <Attention items={cluster.attention.filter(({ kind }) => !DRAWN.includes(kind))} />
        <Card>
          <h2 class="hidden-label">{t("nodes")}</h2>
          <div class={{ nodes: !isAlone }}>
            {#if !isAlone}<Ring {cluster} />{/if}
            <Nodes {cluster} {mayChange} />
          </div>
          <Operations {cluster} />
        </Card>
        {#if cluster.zones?.length}<Zones zones={cluster.zones} />{/if}
        {#if !isAlone}<Shards {cluster} {mayChange} />{/if}
        {#if hasQuorum}<Verification />{/if}
        {#if isAlone}
          <details open={!hasQuorum}>
            <summary class="muted">{t("shards")}</summary>
            <Shards {cluster} {mayChange} />
          </details>
        {/if}
        {#if isAdding}<AddNode {cluster} close={() => (isAdding = false)} />{/if}
      {/if}
    {/snippet}
  </Loaded>
</Page>

<style>
  summary {
    margin-block-end: var(--space-2);
  }
  .nodes {
    display: grid;
    align-items: center;
    gap: var(--space-4) var(--space-6);
  }
  @media (width >= 1200px) {
    .nodes {
      grid-template-columns: minmax(0, 3fr) minmax(0, 5fr);
    }
  }
</style>
