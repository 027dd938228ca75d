<!-- The webmail's login, which here also works while writes are blocked. -->
<script lang="ts">
  import KeyRound from "@lucide/svelte/icons/key-round";
  import { logInByPasskey } from "../../passkeys/browser";
  import SignOnForm from "../../sign-on/SignOnForm.svelte";
  import { t as webmail } from "../../text";
  import { Button, TextField } from "../kit";
  import { logIn, openSession } from "../kit/session.svelte";
  import { t } from "./text";

  const REASONS = [
    "wrong",
    "disabled",
    "app-password",
    "code-needed",
    "wrong-code",
    "passkey",
    "no-passkey",
  ] as const;
  let name = $state("");
  let password = $state("");
  let code = $state("");
  let reason: string | null = $state(null);
  let needsCode = $state(false);
  let isBusy = $state(false);

  async function attempt(login: Promise<string | null>) {
    isBusy = true;
    reason = await login;
    needsCode ||= reason === "code-needed";
    if (reason === null) await openSession();
    isBusy = false;
  }
  function onsubmit(event: SubmitEvent) {
    event.preventDefault();
    void attempt(logIn(name.trim(), password, code.trim()));
  }
</script>

<SignOnForm title={t("console")} {onsubmit} onsession={openSession}>
  <TextField
    label={webmail("login.name")}
    bind:value={name}
    inputmode="email"
    autocapitalize="none"
    spellcheck={false}
    autocomplete="username"
    required
    autofocus
  />
  <TextField
    label={webmail("login.password")}
    bind:value={password}
    type="password"
    autocomplete="current-password"
    required
  />
  {#if needsCode}
    <TextField
      label={webmail("login.code")}
      bind:value={code}
      autocomplete="one-time-code"
      required
      {@attach (input) => input.focus()}
    />
  {/if}
  {#if reason}
    <p class={{ error: reason !== "code-needed" }} role="alert">
      {webmail(`login.${REASONS.find((known) => known === reason) ?? "unavailable"}`)}
    </p>
  {/if}
  <Button kind="primary" type="submit" disabled={isBusy}>{webmail("login.submit")}</Button>
  {#if window.PublicKeyCredential}
    <Button disabled={isBusy} onclick={() => attempt(logInByPasskey())}>
      <KeyRound size={17} />{webmail("login.usePasskey")}
    </Button>
  {/if}
</SignOnForm>
