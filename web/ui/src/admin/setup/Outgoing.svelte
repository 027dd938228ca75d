<!-- The relay, and consent to checks that contact third parties. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { api, Checkbox, Loaded, Notice, resource, TextField } from "../kit";
  import Step from "./Step.svelte";
  import type { Status } from "./steps";
  import { t } from "./text";

  let { status }: { status: Status } = $props();
  let enabled = $state(untrack(() => status.outside_checks));
  let usesRelay = $state(false);
  let relay = $state("");
  let user = $state("");
  let password = $state("");

  async function load() {
    const { items } = await api.get("/settings");
    const [host, login] = ["relay", "relay-login"].map((name) => items.find((item) => item.name === name)!);
    relay = host.value[0] ?? "";
    usesRelay = relay !== "";
    return {
      relay,
      hasLogin: login.value.length > 0,
      isFixed: !["default", "cluster"].includes(host.source),
    };
  }
  const stored = resource(load, { afterChanges: false });

  async function save() {
    const host = usesRelay ? relay.trim() : "";
    const login = usesRelay && user ? [`${user.trim()}\n${password}`] : [];
    // A stored login is never sent to another relay.
    if (stored.value && (host !== stored.value.relay || login.length > 0)) {
      await api.patch("/settings", { body: { values: { relay: host ? [host] : [], "relay-login": login } } });
    }
    if (enabled !== status.outside_checks) await api.put("/setup/outside-checks", { body: { enabled } });
  }
</script>

<Step name="outgoing" {save}>
  <Loaded of={stored}>
    {#snippet children(value)}
      {#if value.isFixed}
        <Notice>{t("relayFixed", { relay })}</Notice>
      {:else}
        <Checkbox label={t("usesRelay")} hint={t("usesRelayHint")} bind:checked={usesRelay} />
        {#if usesRelay}
          <TextField
            label={t("relay")}
            hint={t("relayHint")}
            bind:value={relay}
            placeholder="smtp.example.net:587"
            autocapitalize="none"
            spellcheck="false"
            required
          />
          <TextField
            label={t("relayUser")}
            hint={t(value.hasLogin && relay === value.relay ? "relayLoginKept" : "relayUserHint")}
            bind:value={user}
            autocomplete="off"
            autocapitalize="none"
            required={password !== ""}
          />
          <TextField
            label={t("relayPassword")}
            bind:value={password}
            type="password"
            autocomplete="new-password"
            required={user !== ""}
          />
        {/if}
      {/if}
      <Checkbox label={t("outside")} hint={t("outsideHint")} bind:checked={enabled} />
    {/snippet}
  </Loaded>
</Step>
