<!-- Links to the views of a screen. -->
<script lang="ts">
  let { label, tabs }: { label: string; tabs: { label: string; href: string; isCurrent: boolean }[] } =
    $props();
</script>

<nav aria-label={label}>
  {#each tabs as tab (tab.href)}<a href={tab.href} aria-current={tab.isCurrent || undefined}>
      {tab.label}
    </a>{/each}
</nav>

<style>
  nav {
    display: flex;
    flex-wrap: wrap;
    width: fit-content;
    padding: 3px;
    border-radius: var(--radius);
    background: color-mix(in srgb, var(--ink) 7%, transparent);
  }
  a {
    padding: 5px var(--space-3);
    border-radius: var(--radius-s);
    color: var(--ink-2);
    font-weight: 500;
    text-decoration: none;
  }
  a:hover {
    color: var(--ink);
  }
  a[aria-current] {
    background: var(--surface);
    color: var(--accent-ink);
    box-shadow: 0 0 0 1px var(--line);
    font-weight: 600;
  }
  @media (width < 480px) {
    nav {
      width: auto;
    }
    a {
      flex: auto;
      padding: var(--space-2) var(--space-1);
      font-size: var(--text-s);
      text-align: center;
    }
  }
</style>
