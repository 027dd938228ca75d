<!-- Lists and revokes API tokens. -->
<script lang="ts">
  import { isAdmin, roleName } from "../forms";
  import {
    api,
    Badge,
    Button,
    Card,
    common,
    confirmDanger,
    Loaded,
    Page,
    resource,
    Table,
    Time,
  } from "../kit";
  import CreateDialog from "./CreateDialog.svelte";
  import { t } from "./text";

  const tokens = resource(() => api.get("/api-tokens"));
  let isCreating = $state(false);

  const revoke = (name: string) =>
    confirmDanger({
      title: t("revokeTitle"),
      text: t("revokeText", { name }),
      submit: t("revoke"),
      run: () => api.delete("/api-tokens/{name}", { path: { name } }),
    });
</script>

<Page title={t("title")} hint={t("hint")}>
  {#snippet actions()}
    <a class="button" href="/api/v1/openapi.json" download>{t("description")}</a>
    {#if isAdmin()}<Button kind="primary" onclick={() => (isCreating = true)}>{t("create")}</Button>{/if}
  {/snippet}
  <Card>
    <Loaded of={tokens}>
      {#snippet children({ items })}
        <Table
          label={t("title")}
          columns={[
            t("name"),
            t("role"),
            t("created"),
            t("expires"),
            { label: common("actions"), hidden: true },
          ]}
          rows={items}
          key={({ name }) => name}
          empty={t("empty")}
        >
          {#snippet row({ name, role, created, created_by, expires, refusal })}
            <td>{name}</td>
            <td>
              <div>
                {roleName(role)}
                <p class="muted small">{role.domains?.join(", ")}</p>
              </div>
            </td>
            <td>
              <div>
                <Time at={created} />
                <p class="muted small">{created_by}</p>
              </div>
            </td>
            <td>
              {#if Date.parse(expires) < Date.now()}
                <Badge tone="bad">{t("expired")}</Badge>
              {:else if refusal}
                <div>
                  <Badge tone="bad">{t("refused")}</Badge>
                  <p class="muted small">{t("refusedHint")}</p>
                </div>
              {:else}
                <Time at={expires} />
              {/if}
            </td>
            <td>
              {#if isAdmin()}<Button
                  kind="danger"
                  aria-label="{t('revoke')}: {name}"
                  onclick={() => revoke(name)}
                >
                  {t("revoke")}
                </Button>{/if}
            </td>
          {/snippet}
        </Table>
      {/snippet}
    </Loaded>
  </Card>
</Page>
{#if isCreating}<CreateDialog close={() => (isCreating = false)} />{/if}
