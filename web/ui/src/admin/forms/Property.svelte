<!-- A line of a card: a name, its value, and the button that changes it. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { Button, common } from "../kit";

  interface Props {
    label: string;
    /** Its name on the command line. */
    key?: string;
    hint?: string;
    /** The text of the button. */
    verb?: string;
    /** Without it there is no button. */
    run?: false | (() => unknown);
    danger?: boolean;
    children?: Snippet;
  }
  let { label, key, hint, verb = common("edit"), run, danger = false, children }: Props = $props();
</script>

<div class="property">
  <div class="label">
    {label}{#if key}<p class="mono muted small">{key}</p>{/if}
  </div>
  <div class="value">
    {@render children?.()}
    {#if hint}<p class={["muted", { small: children }]}>{hint}</p>{/if}
  </div>
  {#if run}
    <div class="verb">
      <Button kind={danger ? "danger" : "plain"} aria-label="{verb}: {label}" onclick={run}>{verb}</Button>
    </div>
  {/if}
</div>

<style>
  .property {
    display: grid;
    grid-template: "label value verb" / 14rem minmax(0, 1fr) auto;
    align-items: center;
    column-gap: var(--space-4);
    overflow-wrap: anywhere;
  }
  :global(.property) + .property {
    padding-block-start: var(--space-4);
    border-block-start: 1px solid var(--line);
  }
  .label {
    grid-area: label;
    font-weight: 500;
  }
  .label p {
    font-weight: 400;
  }
  .value {
    grid-area: value;
  }
  .verb {
    grid-area: verb;
  }
  @media (max-width: 1000px) {
    .property {
      grid-template: "label verb" "value value" / minmax(0, 1fr) auto;
    }
    .label {
      font-weight: 600;
    }
  }
</style>
