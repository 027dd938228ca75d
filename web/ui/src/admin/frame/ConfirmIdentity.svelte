<!-- Asks for the second factor again, or else for the password or a fresh single sign-on. -->
<script lang="ts">
  import KeyRound from "@lucide/svelte/icons/key-round";
  import { signChallenge } from "../../passkeys/browser";
  import ConfirmButton from "../../sign-on/ConfirmButton.svelte";
  import { loadOffer, type Offer } from "../../sign-on/flow";
  import { t as webmail } from "../../text";
  import { api, ApiError, Button, FormDialog, Notice, session, TextField } from "../kit";
  import { t } from "./text";

  let secret = $state("");
  let failure = $state("");
  let signOn: Offer = $state.raw({ providers: [] });
  void loadOffer().then((offer) => (signOn = offer));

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
  async function useTicket(ticket: string): Promise<void> {
    try {
      await api.post("/session/confirmation", { body: { password: ticket } });
      session.answerConfirmation?.(true);
    } catch (error) {
      session.hasSecondFactor ||= (error as ApiError).kind === "code-needed";
      failure = (error as ApiError).message;
    }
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
  disabled={!secret}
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
  {:else if signOn.password !== "absent"}
    <TextField
      label={webmail("login.password")}
      bind:value={secret}
      type="password"
      autocomplete="current-password"
      required
    />
  {/if}
  {#if signOn.own && !session.hasSecondFactor}<ConfirmButton
      provider={signOn.own}
      onticket={useTicket}
    />{/if}
  {#if window.PublicKeyCredential}<Button onclick={usePasskey}>
      <KeyRound size={17} />{t("usePasskey")}
    </Button>{/if}
  {#if failure}<Notice tone="bad">{failure}</Notice>{/if}
</FormDialog>
