<!-- One domain: DNS records, DKIM keys, options and inventory. -->
<script lang="ts">
  import Brand from "../brand/Brand.svelte";
  import Inventory from "../inventory/Inventory.svelte";
  import { Empty, hasRole, href, Loaded, Page, resource, route, Tabs } from "../kit";
  import Dkim from "./Dkim.svelte";
  import Dns from "./Dns.svelte";
  import { findDomain } from "./find";
  import Options from "./Options.svelte";
  import { t } from "./text";

  let { name }: { name: string } = $props();
  const found = resource(() => findDomain(name));
  const item = $derived(found.value?.domain);
  const domain = $derived(item?.name ?? name);
  const tabs = ["dns", "dkim", "options", "brand", "inventory"] as const;
  const current = $derived(tabs.find((tab) => tab === route.parts[1]) ?? tabs[0]);
</script>

<Page title={name} back={href(["domains"])}>
  {#snippet actions()}
    {#if item}
      <a class="button" href={href(["accounts"], { domain })}>
        {t("accountCount", { count: item.accounts })}
      </a>
      <a class="button" href={href(["aliases"], { domain })}>{t("aliases")}</a>
      {#if !hasRole("help-desk")}<a class="button" href={href(["reports"], { domain })}>
          {t("reports")}
        </a>{/if}
    {/if}
  {/snippet}
  <Loaded of={found}>
    {#if item}
      <Tabs
        label={name}
        tabs={tabs.map((tab) => ({
          label: t(tab),
          href: href(["domains", name, tab]),
          isCurrent: tab === current,
        }))}
      />
      {#if current === "dns"}<Dns {domain} />{:else if current === "dkim"}<Dkim
          {domain}
        />{:else if current === "options"}<Options {item} />{:else if current === "brand"}<Brand
          {domain}
        />{:else}<Inventory name={domain} />{/if}
    {:else}
      <Empty text={t("missing")} />
    {/if}
  </Loaded>
</Page>
