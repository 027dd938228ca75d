<!-- Edits the login of the relay, or those of routes. A masked item stands for the stored one. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { VERBATIM } from "../forms";
  import { Checkbox, OauthFields, TextField, type Schema } from "../kit";
  import ChangeDialog from "./ChangeDialog.svelte";
  import { describe } from "./descriptions";
  import { t } from "./text";

  let { setting, close }: { setting: Schema["SettingItem"]; close: () => void } = $props();
  const { name, cluster, is_list, overrides } = untrack(() => setting);
  const { title, help } = untrack(() => describe(setting));
  const stored = $state(cluster.map((item) => ({ item, isRemoved: false })));
  const login = $state({ host: "", user: "", password: "", oauth: "" });
  const required = $derived(Object.values(login).some(Boolean));
  const items = $derived.by(() => {
    const kept = stored.filter(({ isRemoved }) => !isRemoved).map(({ item }) => item);
    if (!required) return kept;
    const prefix = is_list ? `${login.host.trim()}=` : "";
    return [
      ...kept.filter((item) => !item.startsWith(prefix)),
      `${prefix}${login.user.trim()}\n${login.password}${login.oauth}`,
    ];
  });
</script>

<ChangeDialog {title} values={{ [name]: items }} {overrides} {close}>
  <p>{help}</p>
  {#if is_list}<TextField
      label={t("host")}
      bind:value={login.host}
      placeholder="smtp.example.net:587"
      {required}
      {...VERBATIM}
    />{/if}
  <TextField label={t("user")} bind:value={login.user} {required} {...VERBATIM} />
  <TextField
    label={t("password")}
    bind:value={login.password}
    type="password"
    autocomplete="new-password"
    {required}
  />
  <OauthFields bind:line={login.oauth} />
  {#each stored as entry (entry)}
    <Checkbox
      label={t("removeLogin")}
      hint={is_list ? entry.item.split("=")[0] : undefined}
      bind:checked={entry.isRemoved}
    />
  {/each}
</ChangeDialog>
