<!-- The card of the pages that come before a login. -->
<script lang="ts">
  import type { Snippet } from "svelte";

  interface Props {
    title: string;
    onsubmit: (event: SubmitEvent) => void;
    children: Snippet;
  }
  let { title, onsubmit, children }: Props = $props();
</script>

<main>
  <form {onsubmit}>
    <img src="/favicon.svg" alt="" width="56" height="56" />
    <h1>{title}</h1>
    {@render children()}
  </form>
</main>

<style>
  main {
    display: grid;
    place-items: center;
    min-height: 100%;
    padding: var(--space-4);
  }
  form {
    display: grid;
    gap: var(--space-4);
    width: min(100%, 380px);
    padding: var(--space-6);
    border-radius: 16px;
    background: var(--surface);
    box-shadow: var(--shadow);
  }
  img {
    justify-self: center;
  }
  h1 {
    font-size: var(--text-xl);
    font-weight: 600;
    text-align: center;
  }
  form > :global(p) {
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }
  form > :global(.error) {
    color: var(--danger);
  }
</style>
