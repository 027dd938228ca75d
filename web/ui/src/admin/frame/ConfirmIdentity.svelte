<!-- Asks for the second factor again, or for the password of an account that has none. -->
<script lang="ts">
  import KeyRound from "@lucide/svelte/icons/key-round";
  import { signChallenge } from "../../passkeys/browser";
  import { t as webmail } from "../../text";
  import { api, ApiError, Button, FormDialog, Notice, session, TextField } from "../kit";
  import { t } from "./text";

  let secret = $state("");
  let failure = $state("");

  async function save() {
    failure = "";
    const body = session.hasSecondFactor ? { code: secret.trim() } : { password: secret };
    await api.post("/session/confirmation", { body }).catch((error: ApiError) => {
      // The second factor was turned on after this page was loaded.
      session.hasSecondFactor ||= error.kind === "code-needed";
      secret = "";
      throw error;
    });
    session.answerConfirmation?.(true);
  }
  async function usePasskey() {
    try {
      await api.post("/session/confirmation", { body: { passkey: await signChallenge() } });
      session.answerConfirmation?.(true);
    } catch (error) {
      failure = error instanceof ApiError ? error.message : webmail("login.no-passkey");
    }
  }
</script>

<FormDialog
  title={t("confirmTitle")}
  submit={t("confirm")}
  {save}
  stays
  close={() => session.answerConfirmation?.(false)}
>
  <p>{t("confirmHint")}</p>
  {#if session.hasSecondFactor}
    <TextField
      label={webmail("login.code")}
      hint={t("codeHint")}
      bind:value={secret}
      autocomplete="one-time-code"
      required
    />
  {:else}
    <TextField
      label={webmail("login.password")}
      bind:value={secret}
      type="password"
      autocomplete="current-password"
      required
    />
  {/if}
  {#if window.PublicKeyCredential}<Button onclick={usePasskey}><KeyRound size={17} />{t("usePasskey")}</Button
    >{/if}
  {#if failure}<Notice tone="bad">{failure}</Notice>{/if}
</FormDialog>
