<!-- Name, address, reply address and signature of an identity. -->
<script lang="ts">
  import { formatAddress, parseAddresses } from "../compose/address";
  import { toFragment } from "../compose/sanitize";
  import { htmlToText, textToHtml } from "../compose/text";
  import type { Identity } from "../compose/types";
  import { t } from "../text";
  import TextField from "../ui/TextField.svelte";
  import FormDialog from "./FormDialog.svelte";
  import { change } from "./objects";
  import SignatureField from "./SignatureField.svelte";

  interface Props {
    identity: Identity | null;
    close: () => void;
    saved: () => void;
  }
  let { identity, close, saved }: Props = $props();
  // svelte-ignore state_referenced_locally (the form changes its own copy)
  const given = identity;
  let name = $state(given?.name ?? "");
  let email = $state(given?.email ?? "");
  let replyTo = $state((given?.replyTo ?? []).map(formatAddress).join(", "));
  let signature = $state.raw(
    given?.htmlSignature || (given?.textSignature ? textToHtml(given.textSignature) : ""),
  );

  async function save() {
    const { addresses, rest } = parseAddresses(replyTo);
    if (rest.length > 0) return t("compose.noAddress");
    const fragment = toFragment(signature);
    const text = htmlToText(fragment);
    const values = {
      name: name.trim(),
      replyTo: addresses.length > 0 ? addresses : null,
      textSignature: text,
      htmlSignature: text || fragment.querySelector("img") ? signature : "",
    };
    const failure = await change(
      "Identity/set",
      given ? { update: [given.id, values] } : { create: { ...values, email: email.trim() } },
    );
    if (failure === null) saved();
    return failure;
  }
</script>

<FormDialog title={t(given ? "settings.identity" : "settings.newIdentity")} {close} {save} width="560px">
  <TextField label={t("settings.yourName")} bind:value={name} autocomplete="name" autofocus />
  <TextField
    label={t("settings.email")}
    hint={given ? undefined : t("settings.emailHint")}
    type="email"
    bind:value={email}
    required
    readonly={given !== null}
  />
  <TextField label={t("settings.replyTo")} hint={t("settings.replyToHint")} bind:value={replyTo} />
  <SignatureField html={signature} change={(html) => (signature = html)} />
</FormDialog>
