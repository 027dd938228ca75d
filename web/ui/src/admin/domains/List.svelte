<!-- Searches and adds domains. -->
<script lang="ts">
  import { isAdmin, VERBATIM } from "../forms";
  import {
    api,
    Badge,
    Button,
    Card,
    common,
    FormDialog,
    go,
    href,
    Loaded,
    number,
    Page,
    paged,
    Pager,
    Prose,
    route,
    SearchBox,
    setQuery,
    Table,
    TextField,
  } from "../kit";
  import { t } from "./text";

  const q = $derived(route.query.q ?? "");
  const list = paged((cursor) => api.get("/domains", { query: { q, cursor } }));
  let added = $state<{ name: string }>();

  async function save() {
    const name = added!.name
      .trim()
      .toLowerCase()
      .replace(/^@|\.$/g, "");
    await api.post("/domains", { body: { name } });
    go(["domains", name]);
  }
</script>

<Page title={t("title")} hint={t("hint")}>
  {#snippet actions()}
    {#if isAdmin()}<Button kind="primary" onclick={() => (added = { name: "" })}>{t("add")}</Button>{/if}
  {/snippet}
  <Card>
    <SearchBox label={t("search")} value={q} search={(q) => setQuery({ q })} />
    <Loaded of={list}>
      {#snippet children(rows)}
        <Table
          label={t("title")}
          columns={[t("domain"), t("catchAll"), { label: t("accounts"), end: true }]}
          {rows}
          empty={t(q ? "noMatch" : "empty")}
        >
          {#snippet row({ name, alias_of, catch_all, accounts, dns_faults })}
            <td>
              <div class="inline">
                <a href={href(["domains", name])}>{name}</a>{#if alias_of}<Badge tone="plain">
                    {t("aliasOf")}
                    {alias_of}
                  </Badge>{/if}
                {#if dns_faults}<Badge tone="warning">{t("dnsFaults")}</Badge>{/if}
              </div>
              {#if dns_faults}<p class="muted small"><Prose text={dns_faults} /></p>{/if}
            </td>
            <td class={{ muted: !catch_all }}>{catch_all ?? t("off")}</td>
            <td>{number(accounts)}</td>
          {/snippet}
        </Table>
        <Pager {list} />
      {/snippet}
    </Loaded>
  </Card>
</Page>
{#if added}
  <FormDialog title={t("add")} submit={common("add")} close={() => (added = undefined)} {save}>
    <TextField
      label={t("domain")}
      bind:value={added.name}
      placeholder="example.org"
      hint={t("addHint")}
      required
      {...VERBATIM}
    />
  </FormDialog>
{/if}
