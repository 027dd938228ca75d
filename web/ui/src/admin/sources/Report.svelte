<!-- What a synchronisation has changed, or would change. -->
<script lang="ts">
  import { Button, Notice, Prose, type Schema } from "../kit";
  import Lines from "./Lines.svelte";
  import { t } from "./text";

  const COUNTS = ["created", "adopted", "renamed", "updated", "disabled", "enabled", "vanished"] as const;

  let { report, force }: { report: Schema["SyncReport"]; force: () => void } = $props();
  const counts = $derived(
    COUNTS.filter((key) => report[key] > 0).map((key) => t(key, { count: report[key] })),
  );
  const values = $derived({ counts: counts.join(", ") || t("noChanges") });
</script>

{#if report.stopped}
  <Notice tone="warning">
    {t("stoppedReport", values)}
    <Prose text={report.stopped} />
    {#snippet actions()}<Button kind="danger" onclick={force}>{t("force")}</Button>{/snippet}
  </Notice>
{:else}
  <Notice tone={report.dry_run ? "info" : "good"}>
    {t(report.dry_run ? "dryReport" : "report", values)}
  </Notice>
{/if}
<Lines summary={t("changes")} lines={report.changes} />
