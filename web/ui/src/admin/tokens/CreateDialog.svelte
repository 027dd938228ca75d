<!-- Creates an API token, by default with the least rights. -->
<script lang="ts">
  import { chosenRole, DAY_SECONDS, Lifetime, RoleFields, SecretForm, VERBATIM } from "../forms";
  import { api, Code, TextField, type Schema } from "../kit";
  import { t } from "./text";

  let { close }: { close: () => void } = $props();
  let name = $state("");
  let role = $state<Schema["RoleName"]>("read-only");
  let domains = $state("");
  let seconds = $state(90 * DAY_SECONDS);

  async function create() {
    const body = { name: name.trim(), role: chosenRole(role, domains), valid_seconds: seconds };
    return (await api.post("/api-tokens", { body }))?.secret;
  }
</script>

<SecretForm title={t("create")} submit={t("create")} usage={t("usage", { name })} {create} {close}>
  <TextField label={t("name")} bind:value={name} hint={t("nameHint")} required {...VERBATIM} />
  <RoleFields bind:name={role} bind:domains choices={["read-only", "help-desk", "domain-admin", "admin"]} />
  <Lifetime bind:seconds choices={[1, 7, 30, 90, 365].map((days) => days * DAY_SECONDS)} />
  {#snippet after()}
    <p>{t("example")}</p>
    <Code text={`curl -H "Authorization: Bearer $TOKEN" ${location.origin}/api/v1/me`} />
  {/snippet}
</SecretForm>
