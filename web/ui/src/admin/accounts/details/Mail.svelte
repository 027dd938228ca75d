<!-- What leads to an account, where its mail goes, and as whom it may send. -->
<script lang="ts">
  import {
    addressesIn,
    canManage,
    Excerpt,
    Property,
    showWarnings,
    VERBATIM,
    Warnings,
    without,
  } from "../../forms";
  import {
    api,
    Card,
    Checkbox,
    common,
    FormDialog,
    go,
    mediumDate,
    Notice,
    resource,
    TextArea,
    type Schema,
  } from "../../kit";
  import Retention from "./Retention.svelte";
  import Scripts from "./Scripts.svelte";
  import Targets from "./Targets.svelte";
  import { t } from "./text";
  import Vacation from "./Vacation.svelte";

  let { account }: { account: Schema["AccountDetails"] } = $props();
  const { address, forward, send_as } = $derived(account);
  const path = $derived({ address });
  const found = resource(() => api.get("/aliases", { query: { q: address, limit: 1000 } }));
  const aliases = $derived(
    found.value?.items.filter(({ targets }) => targets.includes(address)).map((alias) => alias.address),
  );
  const failures = resource(() => api.get("/accounts/{address}/sieve-errors", { path }));
  const scripts = resource(() => api.get("/accounts/{address}/sieve-scripts", { path }));
  const sending = $derived(
    scripts.value?.items.filter(
      ({ in_use, local_targets, outside_targets, computed_targets }) =>
        in_use && (computed_targets || local_targets.length + outside_targets.length > 0),
    ),
  );
  let open = $state<"forward" | "senders">();
  let text = $state("");
  let keepsCopy = $state(true);
  const close = () => (open = undefined);
  const editor = (what: typeof open, items: string[] = []) =>
    canManage(account) &&
    (() => ([open, text, keepsCopy] = [what, items.join("\n"), forward?.keeps_copy ?? true]));

  async function saveForward() {
    const body = { targets: addressesIn(text), keeps_copy: keepsCopy };
    if (body.targets.length > 0) showWarnings(await api.put("/accounts/{address}/forward", { path, body }));
    else showWarnings(await api.delete("/accounts/{address}/forward", { path }));
  }

  async function saveSenders() {
    const wanted = addressesIn(text.toLowerCase()).map((name) => (name.includes("@") ? name : `@${name}`));
    const [owner, senders, dropped] = [path, without(wanted, send_as), without(send_as, wanted)];
    if (senders.length > 0) await api.post("/accounts/{address}/send-as", { path: owner, body: { senders } });
    for (const sender of dropped)
      await api.delete("/accounts/{address}/send-as/{sender}", { path: { ...owner, sender } });
  }
</script>

{#each failures.value?.items ?? [] as { script, line, error, failed } (script)}
  <Notice tone="warning">{t("filterFailed", { script, line, error, time: mediumDate(failed) })}</Notice>
{/each}
<Warnings warnings={account.warnings} />
<Card>
  <Property label={t("aliases")} verb={t("show")} run={() => go(["aliases"], { q: address })}>
    {#if aliases?.length}<Excerpt items={aliases} shown={8} />{:else}{aliases
        ? common("none")
        : found.error?.message}{/if}
  </Property>
  <Property
    label={t("forwarding")}
    hint={forward ? t(forward.keeps_copy ? "withCopy" : "withoutCopy") : undefined}
    run={editor("forward", forward?.targets)}
  >
    {forward?.targets.join(", ") ?? t(sending?.length === 0 ? "off" : "notByAdmin")}
  </Property>
  {#if sending?.length}
    <Property label={t("byRules")} hint={account.enabled ? undefined : t("suspended")}>
      <Targets scripts={sending} />
    </Property>
  {/if}
  <Property label={t("sendAs")} hint={t("sendAsHint")} run={editor("senders", send_as)}>
    {send_as.join(", ") || common("none")}
  </Property>
  {#if canManage(account)}<Vacation {address} /><Retention {address} />{/if}
</Card>
<Scripts {account} {scripts} />
{#if open === "forward"}
  <FormDialog
    title={t("forwarding")}
    submit={forward && !text.trim() ? t("turnOff") : undefined}
    {close}
    save={saveForward}
  >
    <TextArea label={t("forwardTo")} bind:value={text} rows={3} {...VERBATIM} />
    <Checkbox label={t("keepCopy")} bind:checked={keepsCopy} />
  </FormDialog>
{:else if open === "senders"}
  <FormDialog title={t("sendAs")} {close} save={saveSenders}>
    <TextArea label={t("senderLines")} bind:value={text} rows={4} {...VERBATIM} />
  </FormDialog>
{/if}
