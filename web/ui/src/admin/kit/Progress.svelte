<!-- A bar; `label` is its name for screen readers. -->
<script lang="ts">
  let { label, value, max }: { label: string; value: number; max: number } = $props();
</script>

<div role="progressbar" aria-label={label} aria-valuenow={Math.min(value, max)} aria-valuemax={max}>
  <span style:width="{max > 0 ? Math.min(100, (100 * value) / max) : 0}%"></span>
</div>

<style>
  div {
    min-width: 64px;
    overflow: hidden;
    border-radius: var(--radius-round);
    background: var(--line);
  }
  span {
    display: block;
    height: 6px;
    background: var(--accent-ink);
    transition: width 0.4s;
  }
</style>
