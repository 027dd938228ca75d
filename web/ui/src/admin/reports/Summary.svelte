<!-- The reports of one kind, by day, source and reporter. -->
<script lang="ts">
  import Chart from "../charts/Chart.svelte";
  import { total } from "../charts/options";
  import { Badge, Card, Empty, type Schema } from "../kit";
  import Ranking from "./Ranking.svelte";
  import { t } from "./text";
  import { perDay, perName } from "./totals";

  let { kind, days, reports }: { kind: "dmarc" | "tls"; days: number[]; reports: Schema["ReportItem"][] } =
    $props();

  function seriesOf(outcome: "passed" | "failed", color: string) {
    const values = perDay(reports, days, outcome);
    return { label: t(outcome), color, values, summary: total(values) };
  }
  const passed = $derived(seriesOf("passed", "--label-blue"));
  const failed = $derived(seriesOf("failed", "--flag"));
  // Rounded down, so that 100 means no failure.
  const percent = $derived(Math.floor((1000 * passed.summary) / (passed.summary + failed.summary)) / 10);
  const sources = $derived(
    reports.flatMap((report) => report.sources.map((source) => ({ ...source, name: source.address }))),
  );
  const reporters = $derived(
    reports.map((report) => ({ ...report, name: report.from || report.organization })),
  );
</script>

<Card title={kind.toUpperCase()} hint={t(`${kind}-hint`)}>
  {#snippet actions()}{#if !Number.isNaN(percent)}<Badge tone={failed.summary ? "warning" : "good"}>
        {t("share", { percent })}
      </Badge>{/if}{/snippet}
  {#if reports.length === 0}
    <Empty text={t("none")} />
  {:else}
    <Chart title={t(`${kind}-chart`)} times={days} series={[passed, failed]} daily />
    <div class="columns" style:column-gap="var(--space-6)">
      <Ranking label={t("reporter")} totals={perName(reporters)} />
      {#if sources.some(({ name }) => name)}<Ranking label={t("source")} totals={perName(sources)} />{/if}
    </div>
  {/if}
</Card>
