<!-- The login sources, and the ways to add one. -->
<script lang="ts">
  import { isAdmin, Property } from "../forms";
  import { api, Button, Card, common, Loaded, Notice, Page, resource, type Schema } from "../kit";
  import { kindOf, type Kind } from "./fields";
  import Lines from "./Lines.svelte";
  import Source from "./Source.svelte";
  import SourceDialog from "./SourceDialog.svelte";
  import TestDialog from "./TestDialog.svelte";
  import { t } from "./text";

  const KINDS: Kind[] = ["ldap", "pam", "oidc"];
  const sources = resource(() => api.get("/auth/sources"), { everyMs: 5000 });
  let edited = $state.raw<{ kind: Kind; source?: Schema["Source"] }>();
  let isTesting = $state(false);
  let stored = $state.raw<Schema["SourceStored"] | null>(null);
  const adoptable = $derived(stored?.adoptable ?? []);
  const count = $derived(adoptable.length + (stored?.adoptable_omitted ?? 0));
</script>

<Page title={t("title")} hint={t("hint")}>
  {#snippet actions()}
    {#if isAdmin()}<Button onclick={() => (isTesting = true)}>{t("test")}</Button>{/if}
  {/snippet}
  {#if count > 0}
    <Notice tone="warning">{t("adoptableText")}</Notice>
    <Lines summary={t("adoptable", { count })} lines={adoptable} />
  {/if}
  <Loaded of={sources}>
    {#snippet children({ items })}
      {#each items as item (item.source.name)}
        <Source
          {item}
          reload={sources.reload}
          edit={() => (edited = { kind: kindOf(item.source), source: item.source })}
        />
      {:else}
        <Notice>{t("empty")}</Notice>
      {/each}
    {/snippet}
  </Loaded>
  {#if isAdmin()}
    <Card title={t("add")}>
      {#each KINDS as kind (kind)}
        <Property
          label={t(kind)}
          hint={t(`${kind}Hint`)}
          verb={common("add")}
          run={() => (edited = { kind })}
        />
      {/each}
    </Card>
  {/if}
</Page>
{#if edited}
  <SourceDialog {...edited} stored={(reply) => (stored = reply)} close={() => (edited = undefined)} />
{/if}
{#if isTesting}<TestDialog close={() => (isTesting = false)} />{/if}
