<!-- The relay, and consent to checks that contact third parties. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { api, Checkbox, Loaded, Notice, OauthFields, resource, SelectField, TextField } from "../kit";
  import Step from "./Step.svelte";
  import type { Status } from "./steps";
  import { t } from "./text";

  let { status }: { status: Status } = $props();
  let enabled = $state(untrack(() => status.outside_checks));
  let usesRelay = $state(false);
  let relay = $state("");
  let spf = $state("");
  let user = $state("");
  let password = $state("");
  let oauth = $state("");

  /** The id of a known provider, or empty for another. */
  let providerId = $state("");
  const providers = $derived(status.relay_providers ?? []);
  const provider = $derived(providers.find(({ id }) => id === providerId));
  const options = $derived<[string, string][]>([
    ["", t("otherProvider")],
    ...providers.map(({ id, name }): [string, string] => [id, name]),
  ]);

  function chooseProvider(id: string) {
    providerId = id;
    relay = providers.find((known) => known.id === id)?.address ?? "";
  }

  async function load() {
    const { items } = await api.get("/settings");
    const [host, login, terms] = ["relay", "relay-login", "relay-spf"].map((name) =>
      items.find((item) => item.name === name)!,
    );
    relay = host.value[0] ?? "";
    spf = terms.value.join(" ");
    usesRelay = relay !== "";
    providerId = status.relay_provider ?? "";
    return {
      relay,
      spf,
      hasLogin: login.value.length > 0,
      isFixed: !["default", "cluster"].includes(host.source),
    };
  }
  const stored = resource(load, { afterChanges: false });

  async function save() {
    const host = usesRelay ? relay.trim() : "";
    const login = usesRelay && user ? [`${user.trim()}\n${password}${oauth}`] : [];
    const blank = provider?.address.match(/[A-Z]{2,}/)?.[0];
    if (blank && host.includes(blank)) throw new Error(t("relayBlank", { blank }));

    const values: Record<string, string[]> = {};
    // A stored login is never sent to another relay.
    if (stored.value && (host !== stored.value.relay || login.length > 0)) {
      Object.assign(values, { relay: host ? [host] : [], "relay-login": login });
    }
    // Terms that were not entered for a relay belong to routes, and stay.
    const isOther = usesRelay && !provider;
    const terms = isOther ? spf.trim() : "";
    if (
      stored.value &&
      terms !== stored.value.spf &&
      (isOther || (stored.value.relay && !status.relay_provider))
    ) {
      values["relay-spf"] = terms ? terms.split(/\s+/) : [];
    }
    if (Object.keys(values).length > 0) await api.patch("/settings", { body: { values } });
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
          <SelectField label={t("provider")} bind:value={() => providerId, chooseProvider} {options} />
          {#if provider}
            <Notice>{t("atProvider")} <span lang="en">{provider.advice}.</span></Notice>
          {/if}
          <TextField
            label={t("relay")}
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
            required={password !== "" || oauth !== ""}
          />
          <TextField
            label={t("relayPassword")}
            bind:value={password}
            type="password"
            autocomplete="new-password"
            required={user !== ""}
          />
          {#if providerId === "microsoft365"}<OauthFields bind:line={oauth} />{/if}
          {#if !provider}
            <TextField
              label={t("relaySpf")}
              hint={t("relaySpfHint")}
              bind:value={spf}
              placeholder="include:spf.example.net"
              autocapitalize="none"
              spellcheck="false"
            />
          {/if}
        {/if}
      {/if}
      <Checkbox label={t("outside")} hint={t("outsideHint")} bind:checked={enabled} />
    {/snippet}
  </Loaded>
</Step>
