<!-- The lines of an import. Those that need a look come first. -->
<script lang="ts">
  import { Excerpt } from "../../forms";
  import { Badge, Button, Notice, number, Table, type Schema } from "../../kit";
  import { count } from "./table";
  import { t } from "./text";

  const TONES = { created: "good", pending: "info", exists: "plain", invalid: "bad" } as const;
  const PAGE_ROWS = 100;

  let { report }: { report: Schema["TableReport"] } = $props();
  let shown = $state(PAGE_ROWS);
  const urgency = (line: Schema["TableLine"]) => (line.reason ? 3 : line.admin ? 2 : line.warning ? 1 : 0);
  const lines = $derived(report.lines.toSorted((one, other) => urgency(other) - urgency(one)));
</script>

<div class="inline" role="status">
  {#each Object.keys(TONES) as Schema["LineOutcome"][] as outcome (outcome)}
    {const total = $derived(count(report, outcome))}
    {#if total > 0}<Badge tone={TONES[outcome]}>{t(outcome)}: {number(total)}</Badge>{/if}
  {/each}
</div>
{#if report.notes.length > 0}
  <Notice tone="warning">
    {#each report.notes.slice(0, shown) as note, index (index)}<p>{note}</p>{/each}
  </Notice>
{/if}
<Table
  label={t("source")}
  columns={[t("address"), t("line"), t("aliases"), t("result")]}
  rows={lines.slice(0, shown)}
  empty={t("empty")}
>
  {#snippet row(line)}
    <td>
      <div class="inline">
        {line.address}
        {#if line.admin}<Badge tone="warning">{t("admin")}</Badge>{/if}
        {#if line.needs_password && line.outcome !== "exists"}<Badge tone="plain">
            {t("noPassword")}
          </Badge>{/if}
        {#if line.disabled}<Badge tone="plain">{t("disabled")}</Badge>{/if}
      </div>
      <p class="muted small">{line.name}</p>
    </td>
    <td>{line.line}</td>
    <td>
      {#if line.aliases.length > 0}<Excerpt items={line.aliases} />{/if}
    </td>
    <td>
      <Badge tone={TONES[line.outcome]}>{t(line.outcome)}</Badge>
      <p class="small">{line.reason ?? line.warning}</p>
    </td>
  {/snippet}
</Table>
{#if lines.length > shown}<div><Button onclick={() => (shown += PAGE_ROWS)}>{t("more")}</Button></div>{/if}
