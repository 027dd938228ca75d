<!-- A link of the navigation: an icon, a name, and perhaps a count. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import type { HTMLAnchorAttributes } from "svelte/elements";

  interface Props extends HTMLAnchorAttributes {
    isCurrent: boolean;
    name: string;
    icon: Snippet;
    /** Levels of folders above. */
    depth?: number;
    children?: Snippet;
  }
  let { isCurrent, name, icon, depth = 0, children, ...rest }: Props = $props();
</script>

<a
  aria-current={isCurrent ? "page" : undefined}
  style:padding-inline-start="{12 + depth * 16}px"
  draggable="false"
  {...rest}
>
  {@render icon()}
  <span><bdi>{name}</bdi></span>
  {@render children?.()}
</a>

<style>
  a {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    min-height: var(--control);
    margin-block-end: 1px;
    padding-inline-end: var(--space-3);
    border-radius: var(--radius);
    color: var(--ink-2);
    text-decoration: none;
  }
  a :global(svg) {
    flex: none;
  }
  a:hover {
    background: color-mix(in srgb, var(--ink) 6%, transparent);
  }
  a[aria-current] {
    background: var(--selected);
    color: var(--ink);
    font-weight: 600;
  }
  a:global([data-drop]) {
    background: var(--accent);
    color: var(--on-accent);
  }
  span {
    flex: 1;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
</style>
