<!-- A list of actions, opened by its button or as a context menu. Arrow keys move, Escape closes. -->
<script lang="ts" module>
  import type { Component } from "svelte";

  export type Point = Pick<MouseEvent, "clientX" | "clientY">;

  export interface MenuItem {
    label: string;
    run: () => void;
    icon?: Component<any>;
    /** A CSS colour that is shown in place of an icon. */
    swatch?: string;
    danger?: boolean;
    checked?: boolean;
    /** Starts a new group. */
    separated?: boolean;
  }
</script>

<script lang="ts">
  import Check from "@lucide/svelte/icons/check";
  import { flushSync, type Snippet } from "svelte";
  import { on } from "svelte/events";
  import IconButton from "./IconButton.svelte";

  interface Props {
    label: string;
    items: MenuItem[];
    /** A line of text above the items. */
    heading?: string;
    /** What the button shows. */
    children?: Snippet;
    /** Makes it a context menu, which has no button and opens here at once. */
    at?: Point;
    onclose?: () => void;
    disabled?: boolean;
  }
  let { label, items, heading, children, at, onclose, disabled = false }: Props = $props();
  const id = $props.id();
  let menu: HTMLElement;
  let opener: HTMLElement | undefined;
  let open = $state(false);

  function show(event: MouseEvent) {
    // A conversation has a menu for each message: their items are rendered when they are needed.
    flushSync(() => (open = true));
    place((event.currentTarget as HTMLElement).getBoundingClientRect());
  }

  // The browser would dismiss a context menu when the button or finger that opened it is released.
  $effect(() => {
    if (!at) return;
    place(new DOMRect(at.clientX, at.clientY));
    const stops = [
      on(window, "pointerdown", ({ target }) => menu.contains(target as Node) || hide()),
      on(window, "blur", hide),
    ];
    return () => stops.forEach((stop) => stop());
  });

  function hide() {
    menu.hidePopover();
    opener?.focus({ preventScroll: true });
    onclose?.();
  }

  function place(button: DOMRect) {
    if (!menu.contains(document.activeElement)) opener = document.activeElement as HTMLElement;
    menu.showPopover();
    const size = menu.getBoundingClientRect();
    const below = button.bottom + 4 + size.height <= innerHeight || button.top < size.height;
    const start = document.documentElement.dir === "rtl" ? button.right - size.width : button.left;
    menu.style.left = `${Math.max(8, Math.min(start, innerWidth - size.width - 8))}px`;
    menu.style.top = `${below ? Math.min(button.bottom + 4, innerHeight - size.height - 8) : button.top - size.height - 4}px`;
    menu.querySelector("button")?.focus();
  }

  function move(event: KeyboardEvent) {
    if (event.key === "Escape" || event.key === "Tab") {
      event.preventDefault();
      event.stopPropagation();
      return hide();
    }
    const buttons = [...menu.querySelectorAll("button")];
    const at = buttons.indexOf(document.activeElement as HTMLButtonElement);
    const targets: Record<string, number> = { ArrowDown: at + 1, ArrowUp: at - 1, Home: 0, End: -1 };
    if (!(event.key in targets)) return;
    event.preventDefault();
    buttons.at(targets[event.key] % buttons.length)?.focus();
  }

  function choose(item: MenuItem) {
    const { run } = item;
    hide();
    run();
  }
</script>

{#if children}
  <IconButton {label} {disabled} aria-haspopup="menu" aria-expanded={open} aria-controls={id} onclick={show}>
    {@render children()}
  </IconButton>
{/if}
<div
  {id}
  bind:this={menu}
  popover={at ? "manual" : "auto"}
  oncontextmenu={(event) => event.preventDefault()}
  role="menu"
  tabindex="-1"
  aria-label={label}
  aria-describedby={heading && `${id}-heading`}
  onkeydown={move}
  ontoggle={(event) => (open = event.newState === "open")}
>
  {#if heading && open}<p id="{id}-heading" aria-hidden="true">{heading}</p>{/if}
  {#each open || at ? items : [] as item (item.label)}
    <button
      role={item.checked === undefined ? "menuitem" : "menuitemradio"}
      aria-checked={item.checked}
      tabindex="-1"
      class={{ danger: item.danger, separated: item.separated }}
      onclick={() => choose(item)}
    >
      {#if item.checked}<Check size={16} />{:else if item.icon}<item.icon size={16} />{:else}<i
          style:background={item.swatch}
        ></i>{/if}
      {item.label}
    </button>
  {/each}
</div>

<style>
  div {
    position: fixed;
    inset: auto;
    margin: 0;
    min-width: 200px;
    max-height: calc(100dvh - 16px);
    overflow: auto;
    padding: var(--space-1);
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
    background: var(--raised);
    color: var(--ink);
    box-shadow: var(--shadow);
  }
  p {
    max-width: 300px;
    margin-block-end: var(--space-1);
    padding: var(--space-2) var(--space-3);
    border-block-end: 1px solid var(--line);
    color: var(--ink-2);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  button {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    width: 100%;
    min-height: var(--control);
    padding-inline: var(--space-3) var(--space-5);
    border-radius: var(--radius);
    white-space: nowrap;
  }
  button:hover,
  button:focus-visible {
    background: var(--selected);
    outline: none;
  }
  .danger {
    color: var(--danger);
  }
  .separated {
    margin-block-start: var(--space-1);
    border-block-start: 1px solid var(--line);
    border-start-start-radius: 0;
    border-start-end-radius: 0;
  }
  i {
    width: 16px;
    height: 16px;
    border-radius: var(--radius-round);
  }
</style>
