<!-- Everything that opens an account. -->
<script lang="ts">
  import type { Component } from "svelte";
  import { canAssist, canManage, Property } from "../../forms";
  import { api, Button, Card, confirmDanger, type Schema } from "../../kit";
  import AccessDialog from "./AccessDialog.svelte";
  import AppPasswordDialog from "./AppPasswordDialog.svelte";
  import Credentials from "./Credentials.svelte";
  import LinkDialog from "./LinkDialog.svelte";
  import PasswordDialog from "./PasswordDialog.svelte";
  import { t } from "./text";

  let { account }: { account: Schema["AccountDetails"] } = $props();
  const address = $derived(account.address);
  const canRevoke = $derived(canAssist(account));
  let Open = $state<Component<{ address: string; close: () => void }>>();

  function resetSecondFactor() {
    const path = { address };
    const run = () => api.delete("/accounts/{address}/second-factor", { path });
    void confirmDanger({
      title: t("secondFactor"),
      text: t("secondFactorText", path),
      submit: t("reset"),
      run,
    });
  }
</script>

<Card>
  {#if account.password_source}
    <Property label={t("password")} hint={t("externalPassword", { name: account.password_source })} />
  {:else if canRevoke}
    <Property
      label={t("password")}
      hint={t("passwordHint")}
      verb={t("reset")}
      run={() => (Open = PasswordDialog)}
    />
    <Property label={t("link")} hint={t("linkHint")} verb={t("create")} run={() => (Open = LinkDialog)} />
  {/if}
  <Property
    label={t("secondFactor")}
    verb={t("reset")}
    run={canRevoke && account.second_factor && resetSecondFactor}
    danger
  >
    {t(account.second_factor ? "on" : "off")}
  </Property>
  {#if canManage(account)}
    <Property label={t("access")} hint={t("accessHint")} verb={t("open")} run={() => (Open = AccessDialog)} />
  {/if}
</Card>
<Credentials kind="sessions" {address} {canRevoke} />
<Credentials kind="app-passwords" {address} {canRevoke}>
  {#snippet add()}
    {#if canManage(account)}<Button onclick={() => (Open = AppPasswordDialog)}>
        {t("addAppPassword")}
      </Button>{/if}
  {/snippet}
</Credentials>
<Credentials kind="passkeys" {address} {canRevoke} />
{#if Open}<Open {address} close={() => (Open = undefined)} />{/if}
