<!-- The page of a password link. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import TextField from "../ui/TextField.svelte";
  import EntryForm from "./EntryForm.svelte";
  import { checkLink, redeemLink } from "./passwordLink";

  let { token }: { token: string } = $props();
  let phase = $state<"checking" | "unavailable" | "invalid" | "open" | "done">("checking");
  let name = $state("");
  let password = $state("");
  let again = $state("");
  let message = $state("");
  let isBusy = $state(false);

  async function check() {
    phase = "checking";
    const answer = await checkLink(token);
    name = answer.name ?? "";
    if (name) phase = "open";
    else phase = answer.failure === "unavailable" ? "unavailable" : "invalid";
  }

  async function save() {
    message = password === again ? "" : t("settings.passwordsDiffer");
    if (message) return;
    isBusy = true;
    const { failure } = await redeemLink(token, password);
    isBusy = false;
    if (failure === "invalid") phase = "invalid";
    else if (failure) message = t(`passwordLink.${failure}`);
    else {
      phase = "done";
      history.replaceState(null, "", "/");
    }
  }

  function submit(event: SubmitEvent) {
    event.preventDefault();
    if (phase === "open") void save();
    else if (phase === "unavailable") void check();
    else location.replace("/");
  }

  onMount(check);
  const title = $derived(
    t(phase === "done" || phase === "invalid" ? `passwordLink.${phase}Title` : "passwordLink.title"),
  );
</script>

<EntryForm {title} onsubmit={submit}>
  {#if phase === "checking"}
    <p role="status">{t("ui.loading")}</p>
  {:else if phase === "open"}
    <!-- A field, so that password managers know the account. -->
    <TextField label={t("login.name")} value={name} autocomplete="username" readonly />
    <TextField
      label={t("settings.newPassword")}
      hint={t("passwordLink.hint")}
      bind:value={password}
      type="password"
      autocomplete="new-password"
      required
      autofocus
    />
    <TextField
      label={t("settings.repeatPassword")}
      bind:value={again}
      type="password"
      autocomplete="new-password"
      required
    />
    {#if message}<p class="error" role="alert">{message}</p>{/if}
    <Button kind="primary" type="submit" disabled={isBusy}>{t("passwordLink.submit")}</Button>
  {:else}
    <p role="alert">{t(`passwordLink.${phase}`, { name })}</p>
    <Button kind="primary" type="submit">
      {t(phase === "unavailable" ? "ui.retry" : "passwordLink.toLogin")}
    </Button>
  {/if}
</EntryForm>
