<!-- The join command, the nodes that have joined since the dialog opened, and unused tokens. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { act, api, Button, common, Dialog, JoinCommand, Notice, resource, Table, Time } from "../kit";
  import type { Cluster } from "./states";
  import { t } from "./text";

  let { cluster, close }: { cluster: Cluster; close: () => void } = $props();
  const known = untrack(() => cluster.nodes.map(({ name }) => name));
  const tokens = resource(() => api.get("/join-tokens"), { everyMs: 5000 });
  const unused = $derived(tokens.value?.items.filter(({ state }) => state === "open") ?? []);
  const closed = $derived(tokens.value?.items.filter(({ state }) => state !== "open") ?? []);
  const revoked: string[] = $state([]);

  async function revoke(id: string) {
    if (await act(() => api.delete("/join-tokens/{id}", { path: { id } }))) revoked.push(id);
  }
</script>

<Dialog title={t("add")} width="620px" {close}>
  <div class="stack">
    <p class="muted">{t("addHint")}</p>
    <JoinCommand spent={[...revoked, ...closed.map(({ id }) => id)]} />
    {#each cluster.nodes.filter(({ name }) => !known.includes(name)) as { name, witness } (name)}
      <Notice tone="good">{t(witness ? "witnessJoined" : "joined", { name })}</Notice>
    {/each}
    {#if unused.length > 0}
      <Table
        label={t("openTokens")}
        columns={[t("openTokens"), t("expires"), { label: common("actions"), hidden: true }]}
        rows={unused}
      >
        {#snippet row({ id, expires })}
          <td class="mono">{id}</td><td><Time at={expires} /></td>
          <td><Button onclick={() => revoke(id)}>{t("revoke")}</Button></td>
        {/snippet}
      </Table>
    {/if}
  </div>
</Dialog>
