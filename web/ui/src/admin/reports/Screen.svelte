<!-- The DMARC and TLS reports of other hosts. -->
<script lang="ts">
  import {
    api,
    Card,
    common,
    Empty,
    hasRole,
    href,
    Loaded,
    Notice,
    Page,
    resource,
    route,
    SelectField,
    session,
    setQuery,
    Table,
    Tabs,
    Time,
  } from "../kit";
  import Summary from "./Summary.svelte";
  import { t } from "./text";
  import { lastDays, reportDay } from "./totals";

  const PERIODS = [30, 90, 365];
  const own = session.role.domains;
  const domain = $derived(route.query.domain ?? own[0] ?? "");
  const period = $derived(PERIODS.find((count) => count === Number(route.query.days)) ?? PERIODS[0]);
  const days = $derived(lastDays(period));
  let domains = $state(own.length > 0 ? own : [""]);
  const received = resource(async () => {
    const found = await api.get("/reports", { query: { domain } });
    domains = [...new Set([...domains, domain, ...found.reports.map((report) => report.domain)])].sort();
    return found;
  });
  const tabs = $derived(
    PERIODS.map((count) => ({
      label: t("days", { count }),
      href: href(["reports"], { domain, days: String(count) }),
      isCurrent: count === period,
    })),
  );
</script>

<Page title={t("title")} hint={t("hint")}>
  {#snippet actions()}
    {#if hasRole("admin")}<a class="button" href="#/settings?q=report-address">{t("configure")}</a>{/if}
  {/snippet}
  <div class="inline" style:align-items="end">
    <SelectField
      label={t("domain")}
      bind:value={() => domain, (domain) => setQuery({ domain })}
      options={domains.map((name) => [name, name || t("allDomains")])}
    />
    <Tabs label={t("period")} {tabs} />
  </div>
  <Loaded of={received}>
    {#snippet children({ reports, missing, unreadable })}
      {#if missing.length > 0}<Notice tone="warning">
          {common("missingNodes", { nodes: missing.join("; ") })}
        </Notice>{/if}
      {#if reports.length === 0}
        <Card><Empty text={t("empty")} /></Card>
      {:else}
        {#each ["dmarc", "tls"] as const as kind (kind)}
          <Summary
            {kind}
            {days}
            reports={reports.filter((report) => report.kind === kind && reportDay(report) >= days[0])}
          />
        {/each}
      {/if}
      {#if unreadable?.length}
        <Card title={t("unreadable")}>
          <Table label={t("unreadable")} columns={[t("reporter"), t("received")]} rows={unreadable}>
            {#snippet row({ from, message, error, received })}
              <td>
                <a href={href(["trace"], { q: message })}>{from || message}</a>
                <p class="muted small">{error}</p>
              </td>
              <td><Time at={received} /></td>
            {/snippet}
          </Table>
        </Card>
      {/if}
    {/snippet}
  </Loaded>
</Page>
