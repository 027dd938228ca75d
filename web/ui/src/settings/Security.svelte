<!-- Everything that opens the account: password, second factor, passkeys, app passwords, sessions. -->
<script lang="ts">
  import { go } from "../mail/route.svelte";
  import Button from "../ui/Button.svelte";
  import AppPasswords from "./AppPasswords.svelte";
  import { t } from "./connectText";
  import Group from "./Group.svelte";
  import Loading from "./Loading.svelte";
  import OpeningList from "./OpeningList.svelte";
  import { loadOwner, owner } from "./owner.svelte";
  import Passkeys from "./Passkeys.svelte";
  import PasswordDialog from "./PasswordDialog.svelte";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";
  import SecondFactor from "./SecondFactor.svelte";
  import Sessions from "./Sessions.svelte";

  let isChangingPassword = $state(false);
  let loading = $state.raw(loadOwner());
</script>

<Loading {loading} retry={() => (loading = loadOwner())}>
  {#snippet children()}
    {const account = $derived(owner.account!)}
    {const password = $derived(owner.signOn.password ?? "local")}
    <Group title={t("settings.login")}>
      <Rows>
        <Row title={t("settings.password")} hint={password === "local" ? account.name : t("signOn.external")}>
          {#if password === "local"}
            <Button onclick={() => (isChangingPassword = true)}>{t("settings.change")}</Button>
          {/if}
        </Row>
        <SecondFactor isOn={account.secondFactor} />
      </Rows>
    </Group>
    <OpeningList />
    <Passkeys passkeys={account.passkeys} />
    <AppPasswords passwords={account.appPasswords} />
    <Group title={t("programs.programs")} hint={t("programs.pointer")}>
      <Button onclick={() => go({ kind: "settings", section: "connect" })}>{t("programs.title")}</Button>
    </Group>
    <Sessions sessions={account.sessions} />
  {/snippet}
</Loading>
{#if isChangingPassword}<PasswordDialog close={() => (isChangingPassword = false)} />{/if}
