<!-- Says why the filters did not sort a message. -->
<script lang="ts">
  import TriangleAlert from "@lucide/svelte/icons/triangle-exclamation-point";
  import { t } from "../text";
  import { mediumDate } from "../text/format";
  import type { SieveFailure } from "./stored";

  let { failure }: { failure: SieveFailure } = $props();
</script>

<div role="note">
  <TriangleAlert size={16} />
  <div>
    <p>{t("filters.failed", { time: mediumDate(failure.failedAt) })}</p>
    <p dir="ltr">{t("filters.failedAt", { line: failure.line, error: failure.description })}</p>
  </div>
</div>

<style>
  div[role] {
    display: flex;
    gap: var(--space-3);
    margin-block-end: var(--space-4);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  div :global(svg) {
    flex: none;
    margin-block-start: 2px;
  }
  p {
    margin: 0;
    overflow-wrap: anywhere;
  }
</style>
