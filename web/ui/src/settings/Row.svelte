<!-- One setting or object: its name, a remark, and what can be done with it. -->
<script lang="ts">
  import type { Snippet } from "svelte";

  interface Props {
    title: string;
    hint?: string;
    /** The control that the title names. */
    control?: string;
    indent?: number;
    children?: Snippet;
  }
  let { title, hint, control, indent = 0, children }: Props = $props();
</script>

<div class="row" style:--indent={indent}>
  <div class="text">
    {#if control}<label for={control}>{title}</label>{:else}<span class="title">
        {#each title.split(/(?=@)/) as part, index (index)}<wbr />{part}{/each}
      </span>{/if}
    {#if hint}<small>{hint}</small>{/if}
  </div>
  {@render children?.()}
</div>

<style>
  .row {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-height: 48px;
    padding-block: 7px;
    padding-inline: calc(var(--space-4) + var(--indent) * 20px) var(--space-3);
  }
  .text {
    flex: 1;
    display: grid;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  label,
  .title {
    font-weight: 500;
  }
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
</style>
