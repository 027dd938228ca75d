<!-- A rolling upgrade. The step follows from the cluster's state; the URL keeps the old release across reloads. -->
<script lang="ts">
  import Check from "@lucide/svelte/icons/check";
  import { onMount, untrack } from "svelte";
  import { Badge, Button, Card, Code, common, Notice, route, setQuery } from "../kit";
  import { drain, undrain } from "./actions";
  import Operations from "./Operations.svelte";
  import { nextUpgradeStep, releaseOf, UPGRADE_STEPS, type Cluster, type Node } from "./states";
  import { t } from "./text";

  let { cluster, mayChange }: { cluster: Cluster; mayChange: boolean } = $props();
  const from = untrack(
    () => route.query.from ?? releaseOf(cluster.nodes.find(({ outdated }) => outdated) ?? cluster.nodes[0]),
  );
  const next = $derived(nextUpgradeStep(cluster, from));
  const steps = $derived(UPGRADE_STEPS.filter((step) => cluster.nodes.length > 1 || step === next?.step));
  onMount(() => setQuery({ from }));
</script>

{#snippet action(step: string, node: Node)}
  {#if step === "install"}
    <Code text="apt install ./mailnode_*.deb" />
    <p class="muted small">{t("installHint")}</p>
  {:else if step === "drain" && node.standing !== "active"}<Operations {cluster} />
  {:else if step === "drain" && mayChange}<p>
      <Button kind="primary" onclick={() => drain(cluster, node)}>{t("drain")}</Button>
    </p>
  {:else if step === "undrain" && mayChange}<p>
      <Button kind="primary" onclick={() => undrain(node)}>{t("undrain")}</Button>
    </p>{/if}
{/snippet}

{#if next}
  <Notice>{t("noDowngrade")} {cluster.nodes.length < 3 ? t("interrupts") : ""}</Notice>
{:else}
  <Notice tone="good">{t("finished", { version: cluster.nodes[0].version })}</Notice>
{/if}
{#each cluster.nodes as node (node.name)}
  <Card title={node.name}>
    {#snippet actions()}
      {#if !node.reachable}<Badge tone="bad">{t("down")}</Badge>{/if}
      {#if !node.outdated && releaseOf(node) !== from}<Badge tone="good">{t("upgraded")}</Badge>{/if}
      <Badge>{node.version}</Badge>
    {/snippet}
    {#if next?.node.name === node.name}
      <ol class="stack">
        {#each steps as step, index (step)}
          {const isDone = $derived(index < steps.indexOf(next.step))}
          <li aria-current={step === next.step ? "step" : undefined}>
            <span class="tone-{isDone ? 'good' : 'plain'}">
              {#if isDone}<Check size={15} role="img" aria-label={common("done")} />{:else}{index + 1}{/if}
            </span>
            <div class="stack">
              <h3>{t(`step-${step}`, { name: node.name })}</h3>
              {#if step === next.step}{@render action(step, node)}{/if}
            </div>
          </li>
        {/each}
      </ol>
    {/if}
  </Card>
{/each}

<style>
  li {
    display: grid;
    grid-template-columns: 24px minmax(0, 1fr);
    gap: var(--space-3);
  }
  div {
    gap: var(--space-2);
  }
  span {
    display: grid;
    place-items: center;
    height: 24px;
    border-radius: 50%;
    background: var(--tone-back);
    color: var(--tone-ink);
    font-size: var(--text-s);
  }
  [aria-current] span {
    background: var(--accent);
    color: var(--on-accent);
  }
  li:not([aria-current]) h3 {
    color: var(--ink-2);
    font-weight: 400;
  }
</style>
