<!-- DNS records as they should be, each with the result of its check. -->
<script lang="ts">
  import type { Schema } from "./api";
  import Badge from "./Badge.svelte";
  import Code from "./Code.svelte";
  import Copy from "./Copy.svelte";
  import Prose from "./Prose.svelte";
  import { t } from "./text";

  let { records }: { records: Schema["DnsRecordItem"][] } = $props();
  const TONES = { ok: "good", missing: "bad", wrong: "bad", optional: "plain", unknown: "warning" } as const;
</script>

<ul class="stack">
  {#each records as { name, kind, value, comment, check }, index (index)}
    <li>
      <div class="head">
        <strong class="small">{kind}</strong>
        <span class="mono">{name}</span>
        <Copy text={name} label={t("copyName", { name })} />
        {#if check}
          {@const result = check.result as keyof typeof TONES}
          <span class="result"><Badge tone={TONES[result]}>{t(result)}</Badge></span>
        {/if}
      </div>
      {#if value}<Code text={value} label={t("copyValue", { kind, name })} />{/if}
      {#if check && check.result !== "ok"}
        {#each check.found ?? [] as found, index (index)}
          <p class="small"><strong>{t("found")}</strong> <span class="mono">{found}</span></p>
        {/each}
      {/if}
      {#if check?.remark}<p class="small"><Prose text={check.remark} /></p>{/if}
      {#if comment}<p class="muted small"><Prose text={comment} /></p>{/if}
    </li>
  {/each}
</ul>

<style>
  .head {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
  .result {
    margin-inline-start: auto;
  }
  p {
    margin-block-start: var(--space-1);
  }
</style>
