<!-- Shows the first run, the login, or the console. -->
<script lang="ts">
  import Button from "../../ui/Button.svelte";
  import Toasts from "../../ui/Toasts.svelte";
  import EntryForm from "../../views/EntryForm.svelte";
  import { Code, common, openSession, route, session } from "../kit";
  import { danger } from "../kit/actions.svelte";
  import ConfirmIdentity from "./ConfirmIdentity.svelte";
  import DangerDialog from "./DangerDialog.svelte";
  import Frame from "./Frame.svelte";
  import LazyScreen from "./LazyScreen.svelte";
  import Login from "./Login.svelte";
  import { logOut } from "./logOut";
  import { t } from "./text";

  const isSetup = $derived(route.screen === "setup");
  $effect(() => {
    if (!isSetup) void openSession();
  });

  function retry(event: SubmitEvent) {
    event.preventDefault();
    void openSession();
  }
</script>

{#if isSetup}
  <LazyScreen name="setup" />
{:else if session.phase === "open"}
  <Frame />
{:else if session.phase === "login"}
  <Login />
{:else if session.phase !== "starting"}
  <EntryForm title={t("console")} onsubmit={retry}>
    {#if session.phase === "no-role"}
      <p>{t("noRole")}</p>
      <Code text="mailnode account role ADDRESS admin" />
    {:else}
      <p class="error" role="alert">{session.failure}</p>
    {/if}
    <Button kind="primary" type="submit">{common("retry")}</Button>
    <Button onclick={logOut}>{t("logOut")}</Button>
  </EntryForm>
{/if}
{#if danger.open}<DangerDialog action={danger.open} />{/if}
{#if session.answerConfirmation}<ConfirmIdentity />{/if}
<Toasts />
