<!-- A screen with its heading, which takes the focus so that screen readers announce the navigation. -->
<script lang="ts">
  import ArrowLeft from "@lucide/svelte/icons/arrow-left";
  import type { Snippet } from "svelte";
  import { common } from "./text";

  interface Props {
    title: string;
    hint?: string;
    back?: string;
    actions?: Snippet;
    children?: Snippet;
  }
  let { title, hint, back, actions, children }: Props = $props();
</script>

<svelte:head><title>{title} · mailnode</title></svelte:head>

<div class="stack">
  <header>
    {#if back}<a href={back} aria-label={common("back")}><ArrowLeft size={20} /></a>{/if}
    <div class="title">
      <h1 tabindex="-1" {@attach (heading) => heading.focus({ preventScroll: true })}>{title}</h1>
      {#if hint}<p class="muted">{hint}</p>{/if}
    </div>
    {#if actions}<div class="inline">{@render actions()}</div>{/if}
  </header>
  {@render children?.()}
</div>

<style>
  header {
    display: flex;
    flex-wrap: wrap;
    align-items: start;
    gap: var(--space-2) var(--space-3);
  }
  .title {
    flex: 1 1 220px;
  }
  h1 {
    font-size: var(--text-xl);
    font-weight: 650;
    line-height: var(--control);
    outline: none;
  }
  a {
    display: grid;
    place-items: center;
    width: var(--control);
    height: var(--control);
    border-radius: var(--radius);
    color: var(--ink-2);
  }
  a:hover {
    background: var(--selected);
  }
</style>
