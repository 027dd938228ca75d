<!-- Values over time on a canvas, and as a table for screen readers and keyboards. -->
<script lang="ts">
  import uPlot from "uplot";
  import "uplot/dist/uPlot.min.css";
  import { locale } from "../../text";
  import { isDark } from "../../ui/preferences.svelte";
  import { Dialog, IconButton, number, Table } from "../kit";
  import TableIcon from "@lucide/svelte/icons/table-2";
  import { columns, HEIGHT, options, type Series } from "./options";
  import { t } from "./text";

  interface Props {
    title: string;
    /** Seconds since 1970, ascending. */
    times: number[];
    series: Series[];
    daily?: boolean;
    max?: number;
    unit?: string;
  }
  let { title, times, series, daily = false, max, unit = "" }: Props = $props();
  let width = $state(0);
  let pointed: number | null = $state(null);
  let hasTable = $state(false);
  // A string, so that new values do not rebuild the plot.
  const colors = $derived(series.map(({ color }) => color).join());
  const measured = $derived(
    [...times.keys()].filter((at) => series.some(({ values }) => values[at] !== null)),
  );
  const figure = (value?: number | null) => (value == null ? "–" : number(value) + unit);
  const time = (at: number) =>
    new Date(times[at] * 1000).toLocaleString(locale(), {
      dateStyle: "medium",
      ...(daily ? { timeZone: "UTC" } : { timeStyle: "short" }),
    });

  function draw(box: HTMLElement) {
    const look = options(box, {
      colors: colors.split(","),
      daily,
      max,
      unit,
      onPoint: (at) => (pointed = at),
    });
    const plot = new uPlot(look, undefined, box);
    $effect(() => plot.setData(columns(times, series, daily)));
    $effect(() => plot.setSize({ width: width || look.width, height: HEIGHT }));
    return () => plot.destroy();
  }
</script>

<div class="chart" bind:clientWidth={width}>
  <div class="head">
    <h3>{title}</h3>
    {#if pointed !== null}<span class="muted small">{time(pointed)}</span>{/if}
    <IconButton label="{title}: {t('table')}" onclick={() => (hasTable = true)}>
      <TableIcon size={16} />
    </IconButton>
  </div>
  <ul class="inline small">
    {#each series as { label, color, values, summary } (label)}
      <li>
        <i style:background="var({color})"></i><span class="muted">{label}</span>
        <strong>{figure(pointed === null ? summary : values[pointed])}</strong>
      </li>
    {/each}
  </ul>
  {#if measured.length > 0}
    {#key isDark()}<div class="plot" aria-hidden="true" {@attach draw}></div>{/key}
  {:else}
    <p class="muted" style:line-height="{HEIGHT}px">{t("empty")}</p>
  {/if}
</div>
{#if hasTable}
  <Dialog {title} width="640px" close={() => (hasTable = false)}>
    <Table
      label={title}
      columns={[t("time"), ...series.map(({ label }) => ({ label, end: true }))]}
      rows={measured.toReversed()}
      empty={t("empty")}
    >
      {#snippet row(at)}<td>{time(at)}</td>{#each series as { label, values } (label)}<td>
            {figure(values[at])}
          </td>{/each}{/snippet}
    </Table>
  </Dialog>
{/if}

<style>
  .chart {
    min-width: 0;
  }
  .head {
    display: flex;
    align-items: center;
  }
  h3 {
    flex: 1;
  }
  ul {
    gap: 0 var(--space-4);
    margin-block-end: var(--space-2);
  }
  i {
    display: inline-block;
    width: 9px;
    height: 9px;
    margin-inline-end: 6px;
    border-radius: 3px;
  }
  .plot {
    overflow: hidden;
  }
  p {
    border-radius: var(--radius);
    background: var(--surface-2);
    text-align: center;
  }
</style>
