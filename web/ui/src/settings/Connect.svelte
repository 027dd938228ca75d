<!-- "Connect a device": an app password, and where programs find mail, calendars and contacts. -->
<script lang="ts">
  import AppPasswords from "./AppPasswords.svelte";
  import { t } from "./connectText";
  import Loading from "./Loading.svelte";
  import MailPrograms from "./MailPrograms.svelte";
  import { loadOwner, owner } from "./owner.svelte";
  import { loadServers } from "./servers";

  const load = async () => (await Promise.all([loadServers(), loadOwner()]))[0];
  let loading = $state.raw(load());
</script>

<Loading {loading} retry={() => (loading = load())}>
  {#snippet children(servers)}
    {const { name, appPasswords, secondFactor } = $derived(owner.account!)}
    <AppPasswords passwords={appPasswords} hint={t("programs.passwordHint")} />
    <MailPrograms {servers} {name} needsAppPassword={secondFactor || owner.signOn.password === "absent"} />
  {/snippet}
</Loading>
