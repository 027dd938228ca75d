<!-- Sets or generates a password. -->
<script lang="ts">
  import { SecretForm } from "../../forms";
  import { api, common, session, showToast, TextField } from "../../kit";
  import { t as accounts } from "../text";
  import { t } from "./text";

  let { address, close }: { address: string; close: () => void } = $props();
  let password = $state("");
  /** The change ends the caller's own session, and a generated password would vanish with it. */
  const isOwn = $derived(address === session.name);

  async function create() {
    const body = { password: password || undefined };
    const reply = await api.put("/accounts/{address}/password", { path: { address }, body });
    if (body.password) showToast(common("done"));
    return !body.password && reply?.password;
  }
</script>

<SecretForm title={address} submit={t("reset")} usage={accounts("passwordOf", { address })} {create} {close}>
  <p>{t("passwordHint")}</p>
  <TextField
    label={t("newPassword")}
    bind:value={password}
    type="password"
    autocomplete="new-password"
    required={isOwn}
    hint={isOwn ? undefined : t("generateHint")}
  />
</SecretForm>
