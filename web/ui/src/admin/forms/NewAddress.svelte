<!-- A local part with a choice of domains. A whole address can be typed or pasted too. -->
<script lang="ts">
  import { resource, route, SelectField, TextField } from "../kit";
  import { domainNames } from "./domains";
  import { VERBATIM } from "./input";
  import { t } from "./text";

  let { change }: { change: (address: string) => void } = $props();
  const domains = resource(domainNames, { afterChanges: false });
  let text = $state("");
  let domain = $derived(route.query.domain || domains.value?.[0] || "");
  const isWhole = $derived(text.includes("@") || !domain);

  $effect(() => change(isWhole ? text.trim() : `${text.trim()}@${domain}`));
</script>

<div>
  <TextField label={t("address")} bind:value={text} required inputmode="email" {...VERBATIM} />
  {#if !isWhole}
    <SelectField
      label={t("domain")}
      bind:value={domain}
      options={[...new Set([...(domains.value ?? []), domain])].map((name) => [name, `@${name}`])}
    />
  {/if}
</div>

<style>
  div {
    display: grid;
    grid-auto-flow: column;
    grid-auto-columns: minmax(0, 1fr);
    gap: var(--space-2);
  }
</style>
