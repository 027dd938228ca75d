<!-- Charts of all nodes together. -->
<script lang="ts">
  import Chart from "../charts/Chart.svelte";
  import { total } from "../charts/options";
  import { api, Card, common, href, Loaded, Notice, resource, route, Tabs } from "../kit";
  import { t } from "./text";

  let { queued }: { queued: number } = $props();
  const SPANS = ["hour", "day", "month"] as const;
  const MAIL = [
    ["received", "--label-blue"],
    ["sent", "--good"],
    ["refused", "--danger"],
    ["junk", "--warning"],
  ] as const;
  const span = $derived(SPANS.find((name) => name === route.query.span) ?? "hour");
  const history = resource(() => api.get("/history", { query: { span } }), { everyMs: 30_000 });
  const tabs = $derived(
    SPANS.map((name) => ({
      label: t(name),
      href: href(["overview"], { span: name }),
      isCurrent: name === span,
    })),
  );
  const gauge = (label: string, values: (number | null)[], present?: number) => [
    { label, values, color: "--label-blue", summary: present ?? values.findLast((value) => value !== null) },
  ];
</script>

<Card title={t("activity")}>
  {#snippet actions()}<Tabs label={t("span")} {tabs} />{/snippet}
  <Loaded of={history}>
    {#snippet children(data)}
      {const { times, missing } = $derived(data)}
      {#if missing.length > 0}<Notice tone="warning">
          {common("missingNodes", { nodes: missing.join(", ") })}
        </Notice>{/if}
      <div class="columns" style:column-gap="var(--space-6)">
        <Chart
          title={t(`mail-${span}`)}
          {times}
          series={MAIL.map(([name, color]) => ({
            label: t(name),
            color,
            values: data[name],
            summary: total(data[name]),
          }))}
        />
        <Chart title={t("queue")} {times} series={gauge(t("messages"), data.queued, queued)} />
        <Chart title={t("latency")} {times} series={gauge(t("accepting"), data.latency_ms)} unit=" ms" />
        <Chart
          title={t("disk")}
          {times}
          series={gauge(t("fullest"), data.disk_percent)}
          unit=" %"
          max={100}
        />
      </div>
    {/snippet}
  </Loaded>
</Card>
