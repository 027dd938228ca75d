<!-- Verdicts and the users' corrections, on all nodes together. -->
<script lang="ts">
  import { locale } from "../../text";
  import Chart from "../charts/Chart.svelte";
  import { api, Card, href, Loaded, resource, route, Tabs, type Schema } from "../kit";
  import { t } from "./text";

  let { status }: { status: Schema["SpamStatus"] } = $props();
  const SPANS = ["day", "month"] as const;
  const span = $derived(SPANS.find((name) => name === route.query.span) ?? "day");
  const history = resource(() => api.get("/history", { query: { span } }), { everyMs: 30_000 });
  const tabs = $derived(
    SPANS.map((name) => ({
      label: t(name),
      href: href(["spam", ...route.parts], { span: name }),
      isCurrent: name === span,
    })),
  );
  const figures = $derived(status[span]);
  const count = $derived(figures.judged_spam + figures.judged_ham);
  const share = $derived(
    (figures.judged_spam / count).toLocaleString(locale(), { style: "percent", maximumFractionDigits: 1 }),
  );
</script>

<Card title={t("rates")} hint={count > 0 ? t("share", { share, count }) : t("nothingJudged")}>
  {#snippet actions()}<Tabs label={t("span")} {tabs} />{/snippet}
  <Loaded of={history}>
    {#snippet children(data)}
      {const line = $derived((name: keyof Schema["SpamFigures"], color: string) => ({
        label: t(name),
        color,
        values: data[name],
        summary: figures[name],
      }))}
      <div class="columns" style:column-gap="var(--space-6)">
        <Chart
          title={t(`verdicts-${span}`)}
          times={data.times}
          series={[line("judged_ham", "--good"), line("judged_spam", "--warning")]}
        />
        <Chart
          title={t(`corrections-${span}`)}
          times={data.times}
          series={[line("corrected_to_spam", "--label-blue"), line("corrected_to_ham", "--danger")]}
        />
      </div>
    {/snippet}
  </Loaded>
</Card>
