<!-- A table whose rows become blocks where it is narrow. -->
<script lang="ts" generics="T">
  import type { Snippet } from "svelte";
  import Empty from "./Empty.svelte";
  import { common } from "./text";

  interface Column {
    label: string;
    end?: boolean;
    hidden?: boolean;
  }
  interface Props {
    label: string;
    columns: (string | Column)[];
    rows: T[];
    key?: (row: T) => unknown;
    empty?: string;
    /** The cells of a row. */
    row: Snippet<[T]>;
  }
  let { label, columns, rows, key, empty, row }: Props = $props();
  const heads: Column[] = $derived(columns.map((label) => (typeof label === "string" ? { label } : label)));

  function labelCells({ cells }: HTMLTableRowElement) {
    heads.forEach(({ label, end, hidden }, index) => {
      cells[index]?.setAttribute("data-label", hidden ? "" : label);
      cells[index]?.toggleAttribute("data-end", Boolean(end || (hidden && index > 0)));
    });
  }
</script>

{#if rows.length === 0}
  <Empty text={empty ?? common("none")} />
{:else}
  <div>
    <table aria-label={label}>
      <thead>
        <tr>
          {#each heads as { label, end, hidden }, index (index)}
            <th scope="col" data-end={end || undefined}>
              <span class={{ "hidden-label": hidden }}>{label}</span>
            </th>
          {/each}
        </tr>
      </thead>
      <tbody>
        {#each rows as item, index (key ? key(item) : index)}<tr {@attach labelCells}>
            {@render row(item)}
          </tr>{/each}
      </tbody>
    </table>
  </div>
{/if}

<style>
  div {
    position: relative;
  }
  table {
    width: 100%;
    border-collapse: collapse;
    font-variant-numeric: tabular-nums;
  }
  th {
    color: var(--ink-2);
    font-size: var(--text-s);
    font-weight: 500;
    text-align: start;
  }
  tbody tr {
    border-block-start: 1px solid var(--line);
  }
  tr > :global(td) {
    overflow-wrap: anywhere;
  }
  @media (width >= 760px) {
    tr > :global(*) {
      padding: var(--space-2) var(--space-3);
    }
    tr > :global(:first-child) {
      padding-inline-start: 0;
    }
    tr > :global(:last-child) {
      padding-inline-end: 0;
    }
    tr > :global([data-end]) {
      text-align: end;
      white-space: nowrap;
    }
  }
  @media (width < 760px) {
    thead {
      display: none;
    }
    tbody tr {
      display: flex;
      flex-wrap: wrap;
      gap: var(--space-2) var(--space-5);
      padding-block: var(--space-3);
    }
    tbody tr:first-child {
      border: 0;
      padding-block-start: 0;
    }
    tr > :global(td:first-child) {
      width: 100%;
      font-weight: 500;
    }
    tr > :global(td:empty) {
      display: none;
    }
    tr > :global(td + td::before) {
      content: attr(data-label);
      display: block;
      color: var(--ink-2);
      font: var(--text-s) var(--font);
    }
    tr > :global(td + td[data-label=""]) {
      margin-inline-start: auto;
      align-self: end;
    }
  }
</style>
