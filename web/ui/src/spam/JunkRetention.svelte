<!-- Says above the list of Junk how long its messages are kept. -->
<script lang="ts">
  import { locale } from "../text";
  import { loadFilter } from "./filter";
  import { t } from "./text";

  const UNITS = [
    ["day", 86_400],
    ["hour", 3_600],
    ["minute", 60],
  ] as const;

  function duration(seconds: number): string {
    const [unit, size] = UNITS.find(([, size]) => seconds % size === 0) ?? ["second", 1];
    return (seconds / size).toLocaleString(locale(), { style: "unit", unit, unitDisplay: "long" });
  }
</script>

{#await loadFilter() then { junkRetentionSeconds }}
  {#if junkRetentionSeconds}<p>{t("spam.retention", { time: duration(junkRetentionSeconds) })}</p>{/if}
{:catch}<!-- The list is shown without it. -->{/await}

<style>
  p {
    padding: var(--space-2) var(--space-4);
    border-block-end: 1px solid var(--line);
    color: var(--ink-2);
    font-size: var(--text-s);
  }
</style>
