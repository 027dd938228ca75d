<!-- The list of steps beside the current one. -->
<script lang="ts">
  import { api, type ApiError, Button, href, Loaded, Notice, resource, route } from "../kit";
  import Account from "./Account.svelte";
  import Certificates from "./Certificates.svelte";
  import Checks from "./Checks.svelte";
  import Dns from "./Dns.svelte";
  import Finished from "./Finished.svelte";
  import Host from "./Host.svelte";
  import Lists from "./Lists.svelte";
  import Nodes from "./Nodes.svelte";
  import Outgoing from "./Outgoing.svelte";
  import Security from "./Security.svelte";
  import StepList from "./StepList.svelte";
  import { currentStep, POLL_MS } from "./steps";
  import Test from "./Test.svelte";
  import { t } from "./text";

  /** While the link is unused, nobody is logged in. */
  let { hasLink }: { hasLink: boolean } = $props();
  const status = resource(async () => (hasLink ? null : api.get("/setup")), { everyMs: POLL_MS });
  const step = $derived(hasLink ? "account" : currentStep());
  const isFinished = $derived(status.value?.administrator === null);
  const isOffline = $derived((status.error as ApiError | null)?.status === 0);
  const shown = $derived({
    value: status.value,
    error: isOffline ? null : status.error,
    reload: status.reload,
  });
</script>

<div class="wizard">
  <StepList current={isFinished ? null : step} isLocked={!status.value?.administrator} />
  <main class="stack">
    {#if isOffline}
      <!-- A browser that has accepted the self-signed certificate rejects its successor, unless the name matches. -->
      <Notice tone="warning">
        {t("offline")}
        {#if status.value?.origin && !status.value.next_hostname}
          <a href="{status.value.origin}/admin{href(['setup', step])}">
            {t("goOnAt", { host: status.value.hostname })}
          </a>
        {/if}
        {#snippet actions()}<Button onclick={() => location.reload()}>{t("reload")}</Button>{/snippet}
      </Notice>
    {/if}
    <Loaded of={shown}>
      {#snippet children(value)}
        {#if isFinished}
          <Finished />
        {:else if step === "account" || !value}
          <Account
            address={value?.administrator ?? route.query.name ?? ""}
            {hasLink}
            refresh={status.reload}
          />
        {:else if step === "host"}<Host status={value} refresh={status.reload} />
        {:else if step === "security"}<Security />
        {:else if step === "outgoing"}<Outgoing status={value} />
        {:else if step === "certificates"}<Certificates status={value} />
        {:else if step === "dns"}<Dns status={value} />
        {:else if step === "lists"}<Lists />
        {:else if step === "checks"}<Checks />
        {:else if step === "test"}<Test status={value} />
        {:else}<Nodes />{/if}
      {/snippet}
    </Loaded>
  </main>
</div>

<style>
  .wizard {
    display: grid;
    grid-template-columns: 230px minmax(0, 720px);
    place-content: start center;
    align-items: start;
    gap: var(--space-6);
    padding: 48px var(--space-5);
  }
  main {
    padding: var(--space-6);
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
    background: var(--surface);
  }
  @media (width < 760px) {
    .wizard {
      grid-template-columns: minmax(0, 1fr);
      gap: var(--space-4);
      padding: var(--space-4) var(--space-3);
    }
    main {
      padding: var(--space-4);
    }
  }
</style>
