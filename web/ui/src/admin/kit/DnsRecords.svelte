<!-- DNS records in the fields of a provider's form, each with the result of its check. -->
<script lang="ts" module>
  import { fieldsOf, type Form, FORMS, isMisdirected, withoutDot } from "./dns";

  /** One choice for all lists. */
  let form: Form = $state("plain");
</script>

<script lang="ts">
  import SelectField from "../../ui/SelectField.svelte";
  import type { Schema } from "./api";
  import Badge from "./Badge.svelte";
  import Code from "./Code.svelte";
  import Copy from "./Copy.svelte";
  import Notice from "./Notice.svelte";
  import Prose from "./Prose.svelte";
  import { dns, t } from "./text";

  let { domain, records }: { domain: string; records: Schema["DnsRecordItem"][] } = $props();
  const TONES = { ok: "good", missing: "bad", wrong: "bad", optional: "plain", unknown: "warning" } as const;
</script>

<div class="stack">
  <div>
    <SelectField label={dns("provider")} bind:value={form} options={FORMS.map((form) => [form, dns(form)])} />
    <p class="muted small">{dns("relative", { domain })}</p>
  </div>
  <ul class="stack">
    {#each records as record, index (index)}
      {const { kind, value, comment, check } = $derived(record)}
      {const name = $derived(withoutDot(record.name))}
      {const host = $derived(withoutDot(value.split(" ")[1] ?? ""))}
      <li>
        {#if kind === "MX" && isMisdirected(name, host)}
          <Notice tone="warning">{dns("misdirected", { host, domain })}</Notice>
        {/if}
        <div class="head">
          <strong class="small">{kind}</strong>
          <span class="mono">{name}</span>
          <Copy text={name} label={t("copyName", { name })} />
          {#if check}
            {const result = $derived(check.result as keyof typeof TONES)}
            <span class="result"><Badge tone={TONES[result]}>{t(result)}</Badge></span>
          {/if}
        </div>
        <dl>
          {#each fieldsOf(record, domain, form) as [field, text] (field)}
            <div class={field}>
              <dt class="muted small">{dns(field)}</dt>
              <dd>
                {#if text}
                  <Code {text} label={dns("copy", { field: dns(field), kind, name })} />
                {:else}<p class="small">{dns("empty")}</p>{/if}
              </dd>
            </div>
          {/each}
        </dl>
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
</div>

<style>
  li {
    padding-block-start: var(--space-2);
    border-block-start: 1px solid var(--line);
  }
  .head {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
  .result {
    margin-inline-start: auto;
  }
  dl {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-1) var(--space-2);
    margin: 0;
  }
  dd {
    margin: 0;
  }
  .target {
    flex: 1 1 170px;
  }
  .value {
    flex: 1 1 260px;
  }
  p {
    margin-block-start: var(--space-1);
  }
</style>
