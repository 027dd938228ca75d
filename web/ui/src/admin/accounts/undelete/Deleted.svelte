<!-- The deleted mail, events and contacts of an account. Only administrators get senders and titles. -->
<script lang="ts">
  import { visible } from "../../../text/foreign";
  import { canAssist, canManage, isAdmin, showWarnings } from "../../forms";
  import {
    act,
    api,
    Button,
    Card,
    common,
    confirmDanger,
    fileSize,
    Loaded,
    paged,
    Pager,
    SelectField,
    Table,
    Time,
    type Schema,
  } from "../../kit";
  import { erase, restore, type Kind } from "./pages";
  import { t } from "./text";

  const HOURS = { all: Infinity, hour: 1, day: 24, week: 7 * 24 };
  type Period = keyof typeof HOURS;

  let { account }: { account: Schema["AccountDetails"] } = $props();
  const address = $derived(account.address);
  const KINDS: Kind[] = ["mail", "events", "contacts"];
  let kind = $state<Kind>("mail");
  const isMail = $derived(kind === "mail");
  let period = $state<Period>("all");
  const since = $derived(period === "all" ? undefined : Date.now() - HOURS[period] * 3_600_000);
  let isBusy = $state(false);
  const list = paged(
    async (cursor) => {
      const [path, query] = [{ address }, { kind, since, cursor }];
      for (;;) {
        const page = await api.get("/accounts/{address}/deleted", { path, query });
        if (page.items.length > 0 || !page.next) return page;
        query.cursor = page.next;
      }
    },
    { afterChanges: false },
  );

  async function bringBack(ids?: string[]) {
    isBusy = true;
    const warnings: string[] = [];
    await act(() => restore(address, { kind, since, ids }, warnings));
    showWarnings({ warnings });
    await list.reload();
    isBusy = false;
  }

  function eraseAll() {
    const [owner, selection] = [address, { kind, since }];
    const run = () => erase(owner, selection).finally(list.reload);
    void confirmDanger({
      title: t("erase"),
      text: t("eraseText", { address, kind: t(kind), period: t(period) }),
      submit: t("erase"),
      typed: address,
      run,
    });
  }
</script>

<Card title={t("title")} hint={t(isMail ? "hint" : "othersHint")}>
  {#snippet actions()}
    {#if list.value?.length}
      {#if canManage(account)}<Button kind="danger" disabled={isBusy} onclick={eraseAll}>
          {t("erase")}
        </Button>{/if}
      {#if canAssist(account)}<Button kind="primary" disabled={isBusy} onclick={() => bringBack()}>
          {t("restoreAll")}
        </Button>{/if}
    {/if}
  {/snippet}
  <div class="inline">
    <SelectField label={t("kind")} bind:value={kind} options={KINDS.map((name) => [name, t(name)])} />
    <SelectField
      label={t("deleted")}
      bind:value={period}
      options={Object.keys(HOURS).map((name) => [name, t(name as Period)])}
    />
  </div>
  <Loaded of={list}>
    {#snippet children(rows)}
      <Table
        label={t("title")}
        columns={[
          t(isMail ? "message" : "name"),
          t(({ mail: "folder", events: "calendar", contacts: "addressBook" } as const)[kind]),
          { label: t("size"), end: true },
          { label: t("deleted"), end: true },
          { label: common("actions"), hidden: true },
        ]}
        {rows}
        empty={t("empty")}
      >
        {#snippet row({ id, subject, from, folder, size, deleted })}
          {const title = $derived(
            visible(subject) ||
              t(isAdmin() ? (isMail ? "noSubject" : "noName") : isMail ? "hidden" : "hiddenName"),
          )}
          <td class={{ muted: !subject }}>
            {title}
            <p class="muted small">{visible(from)}</p>
          </td>
          <td>{visible(folder)}</td>
          <td>{fileSize(size)}</td>
          <td><Time at={deleted} /></td>
          <td>
            {#if canAssist(account)}<Button
                aria-label="{t('restore')}: {title}"
                disabled={isBusy}
                onclick={() => bringBack([id])}
              >
                {t("restore")}
              </Button>{/if}
          </td>
        {/snippet}
      </Table>
      <Pager {list} />
    {/snippet}
  </Loaded>
</Card>

<style>
  @media (width >= 760px) {
    td:first-child {
      width: 45%;
    }
  }
</style>
