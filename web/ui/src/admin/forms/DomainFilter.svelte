<!-- Confines a list to one domain, through `domain` in the route. -->
<script lang="ts">
  import { resource, route, setQuery } from "../kit";
  import { domainNames } from "./domains";
  import { t } from "./text";

  const domains = resource(domainNames, { afterChanges: false });
  const value = $derived(route.query.domain ?? "");
  const names = $derived([...new Set([...(domains.value ?? []), value])].filter(Boolean));
</script>

{#if names.length > 1}
  <select
    aria-label={t("domain")}
    {value}
    onchange={(event) => setQuery({ domain: event.currentTarget.value })}
  >
    <option value="">{t("allDomains")}</option>
    {#each names as name (name)}<option>{name}</option>{/each}
  </select>
{/if}

<style>
  select {
    max-width: 16rem;
    min-height: 40px;
    padding-inline: var(--space-3);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    background: var(--surface);
  }
</style>
