<!-- The host name and addresses. After a new name it waits for the node's restart. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { api, go, isMisdirected, Notice, TextField } from "../kit";
  import Step from "./Step.svelte";
  import type { Status } from "./steps";
  import { t } from "./text";

  let { status, refresh }: { status: Status; refresh: () => Promise<void> } = $props();
  const first = untrack(() => status);
  const isUsable = first.hostname.includes(".") && !isMisdirected(first.domain, first.hostname);
  let typed = $state(first.next_hostname ?? (isUsable ? first.hostname : `mail.${first.domain}`));
  // A second node fixes the name, and may join while this step is open.
  const isFixed = $derived(status.hostname_change === "fixed");
  const hostname = $derived(isFixed ? status.hostname : typed);
  let addresses = $state(first.public_addresses.join(", "));
  let isSaved = $state(Boolean(first.next_hostname));

  async function save() {
    const public_addresses = addresses.split(/[\s,;]+/).filter(Boolean);
    await api.put("/setup/host", { body: { hostname, public_addresses } });
    await refresh();
    isSaved = true;
    return false;
  }
  $effect(() => {
    if (isSaved && !status.next_hostname) go(["setup", "security"]);
  });
</script>

<Step name="host" {save}>
  <TextField
    label={t("hostname")}
    hint={t(isFixed ? "hostnameFixed" : "hostnameHint")}
    bind:value={() => hostname, (value) => (typed = value)}
    readonly={isFixed}
    autocapitalize="none"
    spellcheck="false"
    required
  />
  {#if isMisdirected(status.domain, hostname)}
    <Notice tone="warning">{t("exampleHost", { host: hostname, domain: status.domain })}</Notice>
  {/if}
  <TextField label={t("addresses")} hint={t("addressesHint")} bind:value={addresses} spellcheck="false" />
  {#if status.next_hostname}
    <Notice>
      {t(status.hostname_change === "automatic" ? "restarting" : "restartIt", {
        host: status.next_hostname,
      })}
    </Notice>
  {/if}
</Step>
