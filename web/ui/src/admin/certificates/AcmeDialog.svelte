<!-- Turns ACME on, or changes its options. Stored secrets are never shown. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { addressesIn, VERBATIM } from "../forms";
  import { api, Checkbox, common, FormDialog, SelectField, TextArea, TextField, type Schema } from "../kit";
  import { t } from "./text";

  const PEM = /-----BEGIN CERTIFICATE-----([^-]+)-----END/g;
  const ALGORITHMS = ["hmac-sha256", "hmac-sha384", "hmac-sha512"];

  let { acme, close }: { acme?: Schema["AcmeStatus"] | null; close: () => void } = $props();
  const old = untrack(() => acme);
  const form = $state({
    directory: old?.directory ?? "",
    contact: old?.contact ?? "",
    challenges: "",
    roots: "",
    host: "",
    port: "53",
    reset: false,
    accepts: !!old,
  });
  const external = $state({ name: "", secret: "" });
  const tsig = $state({ name: "", algorithm: ALGORITHMS[0], secret: "" });

  async function save() {
    const roots = [...form.roots.matchAll(PEM)].map(([, base64]) => base64.replace(/\s/g, ""));
    if (form.roots.trim() && roots.length === 0) throw new Error(t("notPem"));
    const body = {
      directory: form.directory.trim() || undefined,
      contact: form.contact.trim() || undefined,
      challenges: addressesIn(form.challenges.toLowerCase()) as Schema["ChallengeKind"][],
      roots,
      external_account: external.name || external.secret ? external : undefined,
      dns_server: form.host ? { host: form.host.trim(), port: Number(form.port) } : undefined,
      dns_key: tsig.name || tsig.secret ? tsig : undefined,
      reset: form.reset,
    };
    await api.put("/acme", { body });
  }
</script>

<FormDialog
  title={t("acme")}
  submit={old ? common("save") : t("turnOn")}
  disabled={!form.accepts}
  width="540px"
  {close}
  {save}
>
  <TextField label={t("contact")} type="email" bind:value={form.contact} />
  <TextField label={t("directory")} type="url" bind:value={form.directory} hint={t("directoryHint")} />
  <details>
    <summary>{t("advanced")}</summary>
    <div class="stack">
      <TextArea label={t("roots")} bind:value={form.roots} rows={3} {...VERBATIM} />
      <TextField label={t("eabName")} bind:value={external.name} {...VERBATIM} />
      <TextField
        label={t("eabSecret")}
        bind:value={external.secret}
        type="password"
        autocomplete="new-password"
      />
      <TextField
        label={t("challenges")}
        bind:value={form.challenges}
        placeholder={old?.challenges.join(", ")}
        hint={t("challengesHint")}
        {...VERBATIM}
      />
      <TextField label={t("dnsServer")} bind:value={form.host} {...VERBATIM} />
      {#if form.host}<TextField
          label={t("port")}
          bind:value={form.port}
          type="number"
          min="1"
          max="65535"
        />{/if}
      <TextField label={t("tsigName")} bind:value={tsig.name} {...VERBATIM} />
      <SelectField
        label={t("tsigAlgorithm")}
        bind:value={tsig.algorithm}
        options={ALGORITHMS.map((name) => [name, name])}
      />
      <TextField
        label={t("tsigSecret")}
        bind:value={tsig.secret}
        type="password"
        autocomplete="new-password"
      />
      <Checkbox label={t("reset")} hint={t("resetHint")} bind:checked={form.reset} />
    </div>
  </details>
  <Checkbox label={t("terms")} bind:checked={form.accepts} />
</FormDialog>

<style>
  summary {
    color: var(--accent-ink);
    cursor: pointer;
  }
  .stack {
    margin-block-start: var(--space-3);
  }
</style>
