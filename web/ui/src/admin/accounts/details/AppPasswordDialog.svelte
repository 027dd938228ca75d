<!-- Creates an app password. -->
<script lang="ts">
  import { SecretForm } from "../../forms";
  import { api, SelectField, TextField } from "../../kit";
  import { t as accounts } from "../text";
  import { t } from "./text";

  const PROTOCOLS = { everything: [], sending: ["submission"], reading: ["imap", "pop3"], dav: ["dav"] };
  type Scope = keyof typeof PROTOCOLS;

  let { address, close }: { address: string; close: () => void } = $props();
  let name = $state("");
  let scope = $state<Scope>("everything");

  async function create() {
    const body = { name: name.trim(), protocols: PROTOCOLS[scope] };
    return (await api.post("/accounts/{address}/app-passwords", { path: { address }, body }))?.password;
  }
</script>

<SecretForm
  title={t("addAppPassword")}
  submit={t("create")}
  usage={accounts("passwordOf", { address })}
  {create}
  {close}
>
  <TextField label={t("name")} bind:value={name} autocomplete="off" required />
  <SelectField
    label={t("allows")}
    bind:value={scope}
    options={Object.keys(PROTOCOLS).map((key) => [key, t(key as Scope)])}
  />
</SecretForm>
