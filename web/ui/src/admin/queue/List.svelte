<!-- Queued messages by state, oldest first. -->
<script lang="ts">
  import { visible } from "../../text";
  import {
    api,
    Badge,
    bareAddress,
    Button,
    Card,
    common,
    hasRole,
    href,
    Loaded,
    Notice,
    number,
    Page,
    paged,
    Pager,
    route,
    RowMenu,
    SearchBox,
    setQuery,
    Table,
    Tabs,
    Time,
    type Schema,
  } from "../kit";
  import BulkChange from "./BulkChange.svelte";
  import { actionsOf, firstPending, recipientsOf, senderOf, STATE_TONES } from "./entry";
  import { t } from "./text";

  const STATES = ["waiting", "scheduled", "held", "quarantined"] as const;
  const q = $derived(route.query.q);
  const chosen = $derived(STATES.find((name) => name === route.query.state));
  let latest = $state.raw<Schema["QueuePage"]>();
  let isChanging = $state(false);
  const list = paged(
    async (cursor) => (latest = await api.get("/queue", { query: { q, state: chosen, cursor } })),
    { everyMs: 5000 },
  );
  const tabs = $derived(
    [undefined, ...STATES].map((name) => ({
      label: t(name ?? "all") + (name && latest?.counts[name] ? ` (${number(latest.counts[name])})` : ""),
      href: href(["queue"], { q, state: name }),
      isCurrent: name === chosen,
    })),
  );
</script>

<Page title={t("title")}>
  {#snippet actions()}
    {#if hasRole("admin", "read-only")}<a class="button" href="#/queue/limits">{t("limits")}</a>{/if}
    {#if hasRole("admin")}<Button onclick={() => (isChanging = true)}>{t("bulk")}</Button>{/if}
  {/snippet}
  <div class="inline" style:justify-content="space-between">
    <Tabs label={t("state")} {tabs} />
    <SearchBox label={t("search")} value={q} search={(text) => setQuery({ q: bareAddress(text) })} />
  </div>
  {#if latest?.missing_shards.length}<Notice tone="warning">
      {t("missing", { shards: latest.missing_shards.join(", ") })}
    </Notice>{/if}
  <Card>
    <Loaded of={list}>
      {#snippet children(rows)}
        <Table
          label={t("title")}
          columns={[
            t("message"),
            t("state"),
            t("accepted"),
            t("next"),
            { label: common("actions"), hidden: true },
          ]}
          {rows}
          key={({ id }) => id}
          empty={t(q || chosen ? "noMatch" : "empty")}
        >
          {#snippet row(entry)}
            {const name = $derived(recipientsOf(entry))}
            <td>
              <a href={href(["queue", entry.id])}>{name}</a>
              <span class="muted">{t("fromSender", { sender: senderOf(entry) })}</span>
              <p class="muted small">{visible(entry.reason ?? firstPending(entry)?.said ?? "")}</p>
            </td>
            <td><Badge tone={STATE_TONES[entry.state]}>{t(entry.state)}</Badge></td>
            <td><Time at={entry.accepted} /></td>
            <td>
              {#if entry.trying}{t("trying")}{:else}<Time at={entry.held ? null : entry.next_attempt} />{/if}
            </td>
            <td><RowMenu label={t("actionsOf", { name })} items={actionsOf(entry)} /></td>
          {/snippet}
        </Table>
        <Pager {list} />
      {/snippet}
    </Loaded>
  </Card>
</Page>
{#if isChanging}<BulkChange scope={{ state: chosen, q }} close={() => (isChanging = false)} />{/if}
