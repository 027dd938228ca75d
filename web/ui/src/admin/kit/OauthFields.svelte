<!-- The OAuth application of a relay's login, as the third line of that login with its line break, or nothing. -->
<script lang="ts">
  import TextField from "../../ui/TextField.svelte";
  import { t } from "./text";

  let { line = $bindable() }: { line: string } = $props();
  let tenant = $state("");
  let client = $state("");
  const required = $derived(Boolean(tenant || client));
  const VERBATIM = { autocomplete: "off", autocapitalize: "none", spellcheck: false } as const;

  $effect(() => {
    line = required ? `\noauth ${tenant.trim()} ${client.trim()}` : "";
    return () => (line = "");
  });
</script>

<TextField label={t("oauthTenant")} hint={t("oauthHint")} bind:value={tenant} {required} {...VERBATIM} />
<TextField label={t("oauthClient")} bind:value={client} {required} {...VERBATIM} />
