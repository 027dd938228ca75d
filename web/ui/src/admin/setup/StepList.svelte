<!-- Leads to any step. A phone shows only the numbers. -->
<script lang="ts">
  import { href } from "../kit";
  import { STEPS } from "./steps";
  import { t } from "./text";

  let { current, isLocked }: { current: (typeof STEPS)[number] | null; isLocked: boolean } = $props();
</script>

<nav class="stack" aria-label={t("title")}>
  <p class="inline"><img src="/favicon.svg" alt="" width="32" height="32" />{t("title")}</p>
  <ol>
    {#each STEPS as step, index (step)}
      <li>
        <a
          href={isLocked ? undefined : href(["setup", step])}
          aria-current={step === current ? "step" : undefined}
        >
          <span class={["number", { passed: !current || index < STEPS.indexOf(current) }]}>{index + 1}</span>
          <span class="name">{t(step)}</span>
        </a>
      </li>
    {/each}
  </ol>
</nav>

<style>
  p {
    padding-inline: var(--space-1);
    font-size: var(--text-l);
    font-weight: 600;
  }
  a {
    position: relative;
    display: flex;
    align-items: center;
    gap: var(--space-3);
    padding: 6px;
    border-radius: var(--radius);
    color: var(--ink-2);
    text-decoration: none;
  }
  a[href]:hover,
  a[aria-current] {
    background: var(--selected);
    color: var(--ink);
  }
  .number {
    display: grid;
    flex: none;
    place-items: center;
    width: 28px;
    height: 28px;
    border: 1px solid var(--line-strong);
    border-radius: 50%;
    font-size: var(--text-s);
    font-weight: 600;
  }
  .passed {
    border-color: transparent;
    background: var(--selected);
    color: var(--accent-ink);
  }
  [aria-current] .number {
    border-color: transparent;
    background: var(--accent);
    color: var(--on-accent);
  }
  @media (width >= 760px) {
    nav {
      position: sticky;
      inset-block-start: 48px;
    }
  }
  @media (width < 760px) {
    ol {
      display: flex;
      justify-content: space-between;
    }
    a {
      padding: 2px;
    }
    .name {
      position: absolute;
      width: 1px;
      height: 1px;
      overflow: hidden;
      clip-path: inset(50%);
    }
  }
</style>
