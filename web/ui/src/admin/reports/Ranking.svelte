<!-- The first totals of a list, and all on request. -->
<script lang="ts">
  import { visible } from "../../text";
  import { Button, number, Table } from "../kit";
  import { t } from "./text";
  import type { Total } from "./totals";

  let { label, totals }: { label: string; totals: Total[] } = $props();
  let shown = $state(8);
</script>

<div>
  <h3>{label}</h3>
  <Table
    {label}
    columns={[label, { label: t("passed"), end: true }, { label: t("failed"), end: true }]}
    rows={totals.slice(0, shown)}
  >
    {#snippet row({ name, passed, failed })}
      <td>{visible(name) || t("others")}</td><td>{number(passed)}</td><td
        style:color={failed ? "var(--danger)" : null}
      >
        {number(failed)}
      </td>
    {/snippet}
  </Table>
  {#if totals.length > shown}<Button onclick={() => (shown = Infinity)}>
      {t("showAll", { count: totals.length })}
    </Button>{/if}
</div>

<style>
  /* A wide table has the label in its head. */
  @media (width >= 760px) {
    h3 {
      display: none;
    }
  }
</style>
