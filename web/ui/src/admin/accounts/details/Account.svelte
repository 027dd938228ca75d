<!-- One account, with a tab for each topic. -->
<script lang="ts">
  import Preview from "../../effects/Preview.svelte";
  import { showEffects } from "../../effects/show";
  import { canManage } from "../../forms";
  import {
    api,
    Button,
    FormDialog,
    hasRole,
    href,
    Loaded,
    Notice,
    Page,
    resource,
    route,
    Tabs,
  } from "../../kit";
  import Deleted from "../undelete/Deleted.svelte";
  import General from "./General.svelte";
  import Holdings from "./Holdings.svelte";
  import Mail from "./Mail.svelte";
  import Security from "./Security.svelte";
  import { t } from "./text";

  const VIEWS = { general: General, mail: Mail, security: Security, inventory: Holdings, deleted: Deleted };
  const TABS = Object.keys(VIEWS) as (keyof typeof VIEWS)[];

  let { name }: { name: string } = $props();
  const details = resource(() => api.get("/accounts/{address}", { path: { address: name } }));
  const address = $derived(details.value?.address ?? name);
  const current = $derived(TABS.find((tab) => tab === route.parts[1]) ?? "general");
  const View = $derived(VIEWS[current]);

  let isEnabling = $state(false);

  const enable = (dry_run: boolean) =>
    api.post("/accounts/{address}/enabled", { path: { address }, body: { enabled: true, dry_run } });
</script>

<Page title={address} hint={details.value?.name} back={href(["accounts"])}>
  {#snippet actions()}
    <a class="button" href={href(["trace"], { q: address })}>{t("trace")}</a>
    {#if !hasRole("help-desk")}<a class="button" href={href(["audit"], { q: address })}>
        {t("changes")}
      </a>{/if}
  {/snippet}
  <Loaded of={details}>
    {#snippet children(account)}
      <Tabs
        label={address}
        tabs={TABS.map((tab) => ({
          label: t(tab),
          href: href(["accounts", name, tab]),
          isCurrent: tab === current,
        }))}
      />
      {#if !account.enabled}
        <Notice tone="warning">
          {t("isDisabled")}
          {#snippet actions()}{#if canManage(account)}<Button onclick={() => (isEnabling = true)}>
                {t("enable")}
              </Button>{/if}{/snippet}
        </Notice>
      {/if}
      {#if account.role && hasRole("domain-admin", "help-desk")}<Notice>{t("protected")}</Notice>{/if}
      <View {account} />
    {/snippet}
  </Loaded>
</Page>
{#if isEnabling}
  <FormDialog
    title={address}
    submit={t("enable")}
    width="560px"
    close={() => (isEnabling = false)}
    save={() => enable(false).then(showEffects)}
  >
    <Preview dryRun={() => enable(true)} />
  </FormDialog>
{/if}
