<!-- Shows the routing table in plain words, and removes rules. -->
<script lang="ts">
  import {
    api,
    Badge,
    Button,
    Card,
    common,
    Loaded,
    Notice,
    Page,
    resource,
    Table,
    type Schema,
  } from "../kit";
  import AddDialog from "./AddDialog.svelte";
  import Explain from "./Explain.svelte";
  import RemoveDialog from "./RemoveDialog.svelte";
  import type { TlsLevel } from "./rules";
  import { kindName, t } from "./text";

  const routes = resource(() => api.get("/routes"));
  let isAdding = $state(false);
  let toRemove = $state<string>();

  function action({ kind, target }: Schema["RouteItem"]): string {
    if (kind === "reject" || kind === "accept" || kind === "hide-client") return t(kind);
    if (kind === "tls") return kindName(target as TlsLevel);
    if (target === "reject") return t("refuse");
    if (kind.startsWith("archive")) return t("copies", { target: target ?? "" });
    return target === "mx" || target === "discard" ? t(target) : t("sends", { target: target ?? "" });
  }
</script>

<Page title={t("title")} hint={t("hint")}>
  {#snippet actions()}<Button kind="primary" onclick={() => (isAdding = true)}>{t("add")}</Button>{/snippet}
  <Card>
    <Loaded of={routes}>
      {#snippet children({ rules, omitted, relay, overrides })}
        {#each overrides as { name, node } (`${name} ${node}`)}
          <Notice tone="warning">{t("override", { name, node })}</Notice>
        {/each}
        <Table
          label={t("title")}
          columns={[t("kind"), t("match"), t("action"), { label: common("actions"), hidden: true }]}
          rows={rules}
          empty={t("empty")}
        >
          {#snippet row(item)}
            <td>{kindName(item.kind)}</td>
            <td>{item.pattern === "*" ? t("everybody") : item.pattern}</td>
            <td>
              <div>
                {action(item)}
                {#if !item.in_force}<Badge tone="warning">{t("overridden")}</Badge>{/if}
                {#each item.notes as note (note)}<p class="muted small" lang="en">{note}</p>{/each}
              </div>
            </td>
            <td>
              {#if item.source === "cluster"}<Button
                  kind="danger"
                  aria-label="{common('remove')}: {item.rule}"
                  onclick={() => (toRemove = item.rule)}
                >
                  {common("remove")}
                </Button>{:else}<Badge>{t("ofNode")}</Badge>{/if}
            </td>
          {/snippet}
        </Table>
        {#if omitted > 0}<Notice tone="warning">{t("omitted", { omitted })}</Notice>{/if}
        <p class="muted">{relay ? t("otherByRelay", { relay }) : t("otherByMx")}</p>
      {/snippet}
    </Loaded>
  </Card>
  <Explain />
</Page>
{#if isAdding}<AddDialog close={() => (isAdding = false)} />{/if}
{#if toRemove}<RemoveDialog rule={toRemove} close={() => (toRemove = undefined)} />{/if}
