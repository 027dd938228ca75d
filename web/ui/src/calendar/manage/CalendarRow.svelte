<!-- A calendar in the list: a checkbox in its colour, and a menu. -->
<script lang="ts">
  import Ellipsis from "@lucide/svelte/icons/ellipsis-vertical";
  import Menu, { type MenuItem } from "../../ui/Menu.svelte";
  import { t } from "./text";

  interface Props {
    name: string;
    color: string;
    isShown: boolean;
    /** Without it, there is nothing to show. */
    show?: (isShown: boolean) => unknown;
    items?: MenuItem[];
  }
  let { name, color, isShown, show, items }: Props = $props();
</script>

<li>
  <label title={name}>
    <input
      type="checkbox"
      style:--color={color}
      disabled={!show}
      bind:checked={() => isShown, (checked) => void show?.(checked)}
    />
    <bdi>{name}</bdi>
  </label>
  {#if items}<Menu label={t("calendars.menu", { name })} {items}><Ellipsis size={16} /></Menu>{/if}
</li>

<style>
  li {
    display: flex;
    align-items: center;
    border-radius: var(--radius);
  }
  li:hover {
    background: var(--hover);
  }
  label {
    flex: 1;
    display: flex;
    align-items: center;
    gap: var(--space-3);
    min-width: 0;
    min-height: var(--control);
    padding-inline-start: var(--space-3);
    cursor: pointer;
  }
  bdi {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  input {
    flex: none;
    width: 18px;
    height: 18px;
    margin: 0;
    border: 2px solid var(--color);
    border-radius: var(--radius-s);
    background: none;
    appearance: none;
    cursor: inherit;
    forced-color-adjust: none;
  }
  input:checked {
    background: var(--color) url("../../ui/check.svg") center / 12px no-repeat;
  }
  input:disabled {
    border-style: dotted;
  }
  @media (hover: hover) {
    li:not(:hover, :focus-within) > :global(button) {
      opacity: 0;
    }
  }
</style>
