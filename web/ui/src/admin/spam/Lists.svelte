<!-- Allowed and blocked senders of the cluster, of domains and of accounts. -->
<script lang="ts">
  import X from "@lucide/svelte/icons/x";
  import { visible } from "../../text";
  import { managesDomains } from "../forms";
  import {
    act,
    api,
    Badge,
    Button,
    Card,
    common,
    IconButton,
    Loaded,
    paged,
    Pager,
    Table,
    type Schema,
  } from "../kit";
  import EntryDialog from "./EntryDialog.svelte";
  import { ownerOf } from "./owner";
  import { t } from "./text";

  const entries = paged((cursor) => api.get("/spam/lists", { query: { cursor } }));
  let isAdding = $state(false);

  function remove({ sender, account, domain }: Schema["SpamListEntry"]) {
    const query = ownerOf(account ?? domain ?? "");
    return act(
      () => api.delete("/spam/lists/{sender}", { path: { sender }, query }),
      t("removed", { sender }),
    );
  }
</script>

<Card title={t("senders")} hint={t("sendersHint")}>
  {#snippet actions()}
    {#if managesDomains()}<Button kind="primary" onclick={() => (isAdding = true)}>
        {t("addSender")}
      </Button>{/if}
  {/snippet}
  <Loaded of={entries}>
    {#snippet children(rows)}
      <Table
        label={t("senders")}
        columns={[t("sender"), t("list"), t("owner"), { label: common("actions"), hidden: true }]}
        {rows}
        empty={t("noSenders")}
      >
        {#snippet row(entry)}
          <td>{visible(entry.sender)}</td>
          <td><Badge tone={entry.list === "allow" ? "good" : "bad"}>{t(entry.list)}</Badge></td>
          <td>{entry.account ?? entry.domain ?? t("allAccounts")}</td>
          <td>
            {#if managesDomains()}
              <IconButton label="{common('remove')}: {entry.sender}" onclick={() => remove(entry)}>
                <X size={17} />
              </IconButton>
            {/if}
          </td>
        {/snippet}
      </Table>
      <Pager list={entries} />
    {/snippet}
  </Loaded>
</Card>
{#if isAdding}<EntryDialog close={() => (isAdding = false)} />{/if}
