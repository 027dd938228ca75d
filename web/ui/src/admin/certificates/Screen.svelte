<!-- ACME, the certificates that it orders, and the node's own. -->
<script lang="ts">
  import { isAdmin } from "../forms";
  import {
    act,
    api,
    Button,
    Card,
    common,
    confirmDanger,
    Facts,
    Loaded,
    mediumDate,
    Notice,
    Page,
    paged,
    Pager,
    type Schema,
  } from "../kit";
  import AcmeDialog from "./AcmeDialog.svelte";
  import Names from "./Names.svelte";
  import { t } from "./text";

  let reply = $state.raw<Schema["Certificates"]>();
  const list = paged(async (cursor) => (reply = await api.get("/certificates", { query: { cursor } })), {
    everyMs: 5000,
  });
  const acme = $derived(reply?.acme);
  const local = $derived(reply?.local);
  let isEditing = $state(false);

  const turnOff = (directory: string) =>
    confirmDanger({
      title: t("acme"),
      text: t("offText", { directory }),
      submit: t("turnOff"),
      run: () => api.delete("/acme"),
    });
  const retry = () => act(() => api.post("/certificates/renew", { body: {} }), t("renewing"));
</script>

<Page title={t("title")} hint={t("hint")}>
  <Loaded of={list}>
    {#snippet children(rows)}
      {#if acme?.problem}
        <Notice tone="bad">
          {acme.problem}
          {#if acme.retry_at}<p class="small">{t("nextTry", { time: mediumDate(acme.retry_at) })}</p>{/if}
          {#snippet actions()}{#if isAdmin()}<Button onclick={retry}>{t("retry")}</Button>{/if}{/snippet}
        </Notice>
      {:else if local?.self_signed && !rows.some(({ expires_at }) => expires_at)}
        <Notice tone="warning">{t("untrusted")}</Notice>
      {/if}
      <Card title={t("acme")}>
        {#snippet actions()}
          {#if isAdmin()}
            <Button kind={acme ? "plain" : "primary"} onclick={() => (isEditing = true)}>
              {acme ? common("edit") : t("turnOn")}
            </Button>
            {#if acme}<Button kind="danger" onclick={() => turnOff(acme.directory)}>
                {t("turnOff")}
              </Button>{/if}
          {/if}
        {/snippet}
        {#if acme}
          <Facts
            items={[
              [t("directory"), acme.directory],
              [t("contact"), acme.contact ?? common("none")],
              [t("challenges"), acme.challenges.join(", ")],
              [t("account"), acme.account ?? t("unregistered")],
            ]}
          />
        {:else}
          <p class="muted">{t("acmeOff")}</p>
        {/if}
      </Card>
      {#if acme || rows.length > 0}
        <Card title={t("names")}>
          <Names {rows} problem={acme?.problem} canRenew={isAdmin() && !!acme} />
          <Pager {list} />
        </Card>
      {/if}
      {#if local}
        <Card title={t("local")}>
          <Facts
            items={[
              [t("origin"), t(local.self_signed ? "selfSigned" : "fromFile")],
              [t("names"), local.names.join(", ")],
              [t("expires"), local.expires_at ? mediumDate(local.expires_at) : common("never")],
            ]}
          />
        </Card>
      {/if}
    {/snippet}
  </Loaded>
</Page>
{#if isEditing}<AcmeDialog {acme} close={() => (isEditing = false)} />{/if}
