<!-- The progress or the result of a job. -->
<script lang="ts">
  import EffectList from "../effects/EffectList.svelte";
  import { fileSize, Notice, Secret, type Schema } from "../kit";
  import { t } from "./text";

  let { job, isPreview = false }: { job: Schema["BackupJob"]; isPreview?: boolean } = $props();
  const { running, saved, verified, pruned, restored } = $derived(job);
  const problems = $derived((verified ?? restored)?.problems ?? []);
</script>

<Notice tone={problems.length > 0 || saved?.unreadable ? "bad" : running || isPreview ? "info" : "good"}>
  {#if running}
    {t("running", { size: fileSize(job.bytes) })}
  {:else if saved}
    {saved.unreadable ? t("unreadable", { count: saved.unreadable }) : t("saved")}
  {:else if verified && problems.length > 0}
    {t(verified.newest_is_sound ? "oldDamaged" : "damaged")}
  {:else if verified}
    {t("sound", { count: verified.bodies, size: fileSize(verified.bytes) })}
  {:else if pruned}
    {t("pruned", { size: fileSize(pruned.bytes) })}
    {#if pruned.versioned}<p class="small">{t("versioned")}</p>{/if}
  {:else if restored}
    {const { messages, folders, objects, events = 0 } = $derived(restored)}
    {const contacts = $derived(restored.object_kinds?.contacts ?? 0)}
    {isPreview
      ? t("wouldRestore", { count: messages })
      : t("restored", { messages, folders, events, contacts, others: objects - contacts })}
    {#if restored.password}
      <p>{t("newPassword")}</p>
      <Secret text={restored.password} />
    {/if}
    <EffectList report={restored} isDone={!isPreview} />
  {/if}
  {#each [...problems, ...(restored?.notes ?? [])] as line, index (index)}<p class="small">{line}</p>{/each}
</Notice>
