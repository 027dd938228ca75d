<!-- Asks for address and password, and for a code when the account has a second factor; or for a passkey. -->
<script lang="ts">
  import KeyRound from "@lucide/svelte/icons/key-round";
  import SignOnForm from "../sign-on/SignOnForm.svelte";
  import { t, type Key } from "../text";
  import Button from "../ui/Button.svelte";
  import TextField from "../ui/TextField.svelte";
  import { logIn, openSession, session } from "./session.svelte";

  const CODE_REASONS = ["code-needed", "wrong-code"];
  const REASONS = ["wrong", "disabled", "app-password", "code-needed", "wrong-code", "passkey", "no-passkey"];
  let name = $state("");
  let password = $state("");
  let code = $state("");
  let reason = $state<string | null>(null);
  let needsCode = $state(false);
  let isBusy = $state(false);

  async function submit(event: SubmitEvent) {
    event.preventDefault();
    isBusy = true;
    reason = await logIn(name.trim(), password, code.trim());
    needsCode ||= CODE_REASONS.includes(reason ?? "");
    isBusy = false;
  }
  async function usePasskey() {
    isBusy = true;
    const { logInByPasskey } = await import("../passkeys/browser");
    reason = await logInByPasskey();
    if (reason === null) await openSession();
    isBusy = false;
  }
  const message = $derived(reason && t(`login.${REASONS.includes(reason) ? reason : "unavailable"}` as Key));
</script>

<SignOnForm title={t("login.title")} onsubmit={submit} onsession={openSession}>
  {#if session.hasEnded && !message}<p role="status">{t("login.ended")}</p>{/if}
  <TextField
    label={t("login.name")}
    bind:value={name}
    inputmode="email"
    autocapitalize="none"
    spellcheck={false}
    autocomplete="username"
    required
    autofocus
  />
  <TextField
    label={t("login.password")}
    bind:value={password}
    type="password"
    autocomplete="current-password"
    required
  />
  {#if needsCode}
    <TextField
      label={t("login.code")}
      bind:value={code}
      hint={t("login.codeHint")}
      inputmode="numeric"
      autocomplete="one-time-code"
      required
      autofocus
    />
  {/if}
  {#if message}<p class={{ error: reason !== "code-needed" }} role="alert">{message}</p>{/if}
  <Button kind="primary" type="submit" disabled={isBusy}>{t("login.submit")}</Button>
  {#if window.PublicKeyCredential}
    <Button disabled={isBusy} onclick={usePasskey}><KeyRound size={17} />{t("login.usePasskey")}</Button>
  {/if}
</SignOnForm>
