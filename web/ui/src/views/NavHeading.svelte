<!-- The heading of a group in the sidebar, with a button that adds to the group. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import type { HTMLAttributes } from "svelte/elements";
  import IconButton from "../ui/IconButton.svelte";

  interface Props extends HTMLAttributes<HTMLElement> {
    title: string;
    label?: string;
    add?: () => void;
  }
  let { title, label = "", add, ...rest }: Props = $props();
</script>

<div {...rest}>
  <h2>{title}</h2>
  {#if add}<IconButton {label} onclick={add}><Plus size={16} /></IconButton>{/if}
</div>

<style>
  div {
    display: flex;
    align-items: center;
    min-height: var(--control);
    margin-block-start: var(--space-3);
    padding-inline-start: var(--space-3);
    border-radius: var(--radius);
  }
  div:global([data-drop]) {
    background: var(--selected);
  }
  h2 {
    flex: 1;
    color: var(--ink-3);
    font-size: var(--text-s);
    font-weight: 600;
  }
</style>
