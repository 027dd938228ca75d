<!-- Health, what needs attention, and recent activity. -->
<script lang="ts">
  import Attention from "../health/Attention.svelte";
  import Health from "../health/Health.svelte";
  import { api, Loaded, number, Page, resource } from "../kit";
  import Activity from "./Activity.svelte";
  import Alerts from "./Alerts.svelte";
  import Doctor from "./Doctor.svelte";
  import { t } from "./text";

  const overview = resource(() => api.get("/overview"), { everyMs: 5000 });
</script>

{#snippet figure(href: string, label: string, value: string)}
  <a {href}><span class="muted small">{label}</span> <strong>{value}</strong></a>
{/snippet}

<Page title={t("title")}>
  <Loaded of={overview}>
    {#snippet children({ health, attention, domains, accounts, queued })}
      <Health {health} isStale={overview.error !== null} />
      <div class="figures">
        {@render figure(
          "#/cluster",
          t("nodes"),
          `${health.nodes - health.unreachable.length} / ${health.nodes}`,
        )}
        {@render figure("#/domains", t("domains"), number(domains))}
        {@render figure("#/accounts", t("accounts"), number(accounts))}
        {@render figure("#/queue", t("queued"), number(queued))}
      </div>
      <Attention items={attention} />
      <Activity {queued} />
      {#if health.state !== "no-quorum"}<Alerts /><Doctor />{/if}
    {/snippet}
  </Loaded>
</Page>

<style>
  .figures {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(140px, 1fr));
    gap: var(--space-4);
  }
  a {
    display: grid;
    padding: var(--space-3) min(var(--space-5), 4vw);
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
    background: var(--surface);
    color: inherit;
    text-decoration: none;
  }
  a:hover {
    border-color: var(--accent-ink);
  }
  strong {
    font-size: var(--text-xl);
  }
</style>
