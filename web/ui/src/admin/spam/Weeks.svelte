<!-- What the filter junked and what users moved, by week, and what these figures cannot show. -->
<script lang="ts">
  import { locale } from "../../text";
  import { Badge, Button, Card, number, Table, type Schema } from "../kit";
  import { t } from "./text";

  let { weeks }: { weeks: Schema["SpamWeek"][] } = $props();
  const RECENT_WEEKS = 5;
  let showsAll = $state(false);
  const rows = $derived(showsAll ? weeks : weeks.slice(0, RECENT_WEEKS));
  const counts = ["judged", "junked", "corrected_to_spam", "corrected_to_ham"] as const;
  const columns = $derived([t("week"), ...counts.map((name) => ({ label: t(name), end: true }))]);
  const day = (time: string) =>
    new Date(time).toLocaleDateString(locale(), { dateStyle: "medium", timeZone: "UTC" });
  const percent = (share: number) =>
    share.toLocaleString(locale(), { style: "percent", minimumFractionDigits: 1 });
</script>

<Card title={t("weeks")} hint={t("weeksHint")}>
  {#snippet actions()}
    {#if weeks.length > RECENT_WEEKS}
      <Button onclick={() => (showsAll = !showsAll)}>{t(showsAll ? "recentWeeks" : "allWeeks")}</Button>
    {/if}
  {/snippet}
  <Table label={t("weeks")} {columns} {rows} key={({ from }) => from}>
    {#snippet row({ from, over, figures, gaps })}
      {const judged = $derived(figures.judged_spam + figures.judged_ham)}
      <td>
        {day(from)}
        {#if !over}<Badge>{t("soFar")}</Badge>{/if}
        {#if gaps.length > 0}<p class="muted small">{t("gaps", { nodes: gaps.join(", ") })}</p>{/if}
      </td>
      <td>{number(judged)}</td>
      <td>
        {number(figures.judged_spam)}
        {#if judged > 0}<span class="muted">({percent(figures.judged_spam / judged)})</span>{/if}
      </td>
      <td>{number(figures.corrected_to_spam)}</td>
      <td>{number(figures.corrected_to_ham)}</td>
    {/snippet}
  </Table>
  <p class="muted small">{t("weeksLimits")}</p>
</Card>

<style>
  @media (width < 760px) {
    td + td {
      flex: 1 0 40%;
    }
  }
</style>
