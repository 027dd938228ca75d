<!-- Accounts whose outgoing mail is held. It takes no room while there are none. -->
<script lang="ts">
  import { managesDomains } from "../forms";
  import { api, Badge, Button, Card, common, hasRole, href, Loaded, resource, Table, Time } from "../kit";
  import ReleaseDialog from "./ReleaseDialog.svelte";
  import { holdText, t } from "./text";

  const holds = resource(() => api.get("/spam/holds"), { everyMs: 30_000 });
  let releasing = $state<string>();
</script>

{#if holds.error || holds.value?.items.length}
  <Card title={t("holds")} hint={t("holdsHint")}>
    {#snippet actions()}
      {#if !hasRole("domain-admin")}<a class="button" href="#/queue?state=held">{t("review")}</a>{/if}
    {/snippet}
    <Loaded of={holds}>
      {#snippet children({ items })}
        <Table
          label={t("holds")}
          columns={[t("account"), t("reason"), t("since"), { label: common("actions"), hidden: true }]}
          rows={items}
          key={({ account }) => account}
        >
          {#snippet row({ account, reason, detail, since })}
            <td><a href={href(["accounts", account])}>{account}</a></td>
            <td>
              <Badge tone="bad">{holdText(reason)}</Badge>
              <p class="muted small">{detail}</p>
            </td>
            <td><Time at={since} /></td>
            <td>
              {#if managesDomains()}
                <Button aria-label="{t('release')}: {account}" onclick={() => (releasing = account)}>
                  {t("release")}
                </Button>
              {/if}
            </td>
          {/snippet}
        </Table>
      {/snippet}
    </Loaded>
  </Card>
{/if}
{#if releasing}<ReleaseDialog address={releasing} close={() => (releasing = undefined)} />{/if}
