<!-- A calendar in the list: a checkbox in its colour, and a menu. -->
<script lang="ts">
  import Ellipsis from "@lucide/svelte/icons/ellipsis-vertical";
  import Rss from "@lucide/svelte/icons/rss";
  import Menu, { type MenuItem } from "../../ui/Menu.svelte";
  import type { Subscription } from "../types";
  import { stateText } from "./changes";
  import { t } from "./text";

  interface Props {
    name: string;
    color: string;
    isShown: boolean;
    /** Without it, there is nothing to show. */
    show?: (isShown: boolean) => unknown;
    items?: MenuItem[];
    subscription?: Subscription | null;
  }
  let { name, color, isShown, show, items, subscription }: Props = $props();
  const state = $derived(subscription ? stateText(subscription) : undefined);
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
    {#if subscription}<Rss size={14} />{/if}
  </label>
  {#if items}<Menu
      label={t("calendars.menu", { name })}
      {items}
      heading={subscription?.error ? undefined : state}
    >
      <Ellipsis size={16} />
    </Menu>{/if}
  {#if subscription && (subscription.error || !subscription.fetchedAt)}
    <small class={{ failed: subscription.error }}>{state}</small>
  {/if}
</li>

<style>
  li {
    display: flex;
    flex-wrap: wrap;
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
  label :global(svg) {
    flex: none;
    color: var(--ink-3);
  }
  small {
    width: 100%;
    padding-block-end: var(--space-1);
    padding-inline: calc(2 * var(--space-3) + 18px) var(--space-2);
    color: var(--ink-3);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .failed {
    color: var(--danger);
  }
  bdi {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  input {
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
