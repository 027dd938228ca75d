<!-- Starts a scrub on all nodes, and shows its progress and findings. -->
<script lang="ts">
  import {
    act,
    api,
    Badge,
    Button,
    Card,
    fileSize,
    hasRole,
    Loaded,
    number,
    Progress,
    Prose,
    resource,
    Table,
  } from "../kit";
  import { t } from "./text";

  const scrubs = resource(() => api.get("/verification"), { everyMs: 5000 });
  const figures = $derived([t("messages"), t("read"), t("repaired")].map((label) => ({ label, end: true })));
</script>

<Card title={t("verifyTitle")} hint={t("verifyHint")}>
  {#snippet actions()}
    {#if hasRole("admin")}<Button onclick={() => act(() => api.post("/verification"))}>
        {t("verify")}
      </Button>{/if}
  {/snippet}
  <Loaded of={scrubs}>
    {#snippet children({ items })}
      {#if items.some((item) => item.groups_done || item.running || item.damaged_bodies || item.problems?.length)}
        <Table label={t("verifyTitle")} columns={[t("node"), t("state"), ...figures]} rows={items}>
          {#snippet row(item)}
            {const scrub = $derived(item as Required<typeof item>)}
            {const damage = $derived([
              ...scrub.problems,
              ...scrub.damaged_messages.map(({ description }) => description),
            ])}
            {const files = $derived([
              ...scrub.foreign_files.map((path) => t("foreignFile", { path })),
              ...scrub.uncommitted_messages.map((path) => t("uncommitted", { path })),
            ])}
            <td>{scrub.node}</td>
            <td>
              {#if scrub.running}<Progress
                  label={t("verifying", { name: scrub.node })}
                  value={scrub.groups_done}
                  max={scrub.groups}
                />
              {:else if damage.length + scrub.damaged_bodies > 0}<Badge tone="bad">{t("damaged")}</Badge>
              {:else if scrub.unchecked.length > 0}<Badge tone="warning">{t("incomplete")}</Badge>
              {:else if scrub.groups_done > 0}<Badge tone="good">{t("intact")}</Badge>{:else}–{/if}
              {#each [...damage, ...scrub.unchecked, ...files] as text, index (index)}<p class="small">
                  <Prose {text} />
                </p>{/each}
            </td>
            <td>{number(scrub.messages)}</td>
            <td>{fileSize(scrub.bytes)}</td>
            <td>{number(scrub.repaired_bodies + scrub.replaced_replicas.length)}</td>
          {/snippet}
        </Table>
      {/if}
    {/snippet}
  </Loaded>
</Card>
