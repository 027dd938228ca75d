<!-- Changes the password of the account. -->
<script lang="ts">
  import { t } from "../text";
  import TextField from "../ui/TextField.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import FormDialog from "./FormDialog.svelte";
  import { owner, setPassword } from "./owner.svelte";

  let { close }: { close: () => void } = $props();
  let present = $state("");
  let next = $state("");
  let again = $state("");
  let revokesAppPasswords = $state(false);

  async function save() {
    if (next !== again) return t("settings.passwordsDiffer");
    const { failure } = await setPassword(present, next, revokesAppPasswords);
    if (failure === null) showToast(t("settings.passwordChanged"));
    return failure;
  }
</script>

<FormDialog title={t("settings.changePassword")} {close} {save} submit={t("settings.change")}>
  <p>{t("settings.changePasswordHint")}</p>
  <TextField
    label={t("settings.presentPassword")}
    type="password"
    autocomplete="current-password"
    bind:value={present}
    required
    autofocus
  />
  <TextField
    label={t("settings.newPassword")}
    type="password"
    autocomplete="new-password"
    bind:value={next}
    required
  />
  <TextField
    label={t("settings.repeatPassword")}
    type="password"
    autocomplete="new-password"
    bind:value={again}
    required
  />
  {#if owner.account?.appPasswords.length}
    <label>
      <input type="checkbox" bind:checked={revokesAppPasswords} />{t("settings.revokeAppPasswords")}
    </label>
    <p>{t("settings.revokeAppPasswordsHint")}</p>
  {/if}
</FormDialog>

<style>
  p {
    color: var(--ink-2);
  }
  label {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
</style>
