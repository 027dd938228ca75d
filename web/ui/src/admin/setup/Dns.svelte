<!-- The records, checked again and again, and then the certificate. -->
<script lang="ts">
  import { act, api, Button, Code, common, DnsRecords, href, Loaded, Notice, Prose, resource } from "../kit";
  import type { Schema } from "../kit";
  import Step from "./Step.svelte";
  import type { Status } from "./steps";
  import { t } from "./text";

  type Item = Schema["DnsRecordItem"];

  /** A check costs about 25 queries. */
  const CHECK_MS = 3_000;
  let { status }: { status: Status } = $props();
  const progress = resource(() => api.get("/setup/progress"), { everyMs: CHECK_MS });
  const addresses = $derived(progress.value?.addresses ?? []);
  const needed = $derived(progress.value?.needed ?? []);
  /** Stands for the address of a host that has none. */
  const isPlaceholder = ({ kind, name, value }: Item) =>
    kind === "A" && !value && name === addresses[0]?.name;
  const isMissing = ({ check }: Item) => check?.result !== "ok";
  const records = $derived([...addresses, ...needed.filter((record) => !isPlaceholder(record))]);
  const missing = $derived(progress.value && records.filter(isMissing).length);
  const order = () => act(() => api.post("/certificates/renew"));

  // Ends the back-off from the time when the host had no address. Once only: a CA limits failed orders.
  let hasOrdered = false;
  $effect(() => {
    if (needed.some(isMissing) || !progress.value?.pending_certificate || hasOrdered) return;
    hasOrdered = true;
    void order();
  });
</script>

<Step name="dns" isSkipping={missing !== 0}>
  <Loaded of={progress}>
    {#snippet children({ recommended, zone, pending_certificate: pending })}
      {const host = $derived(status.hostname)}
      <Notice tone={missing ? "info" : "good"}>
        {missing ? t("waiting", { count: missing }) : t("published")}
      </Notice>
      {#if pending?.has_failed}
        <Notice tone="warning">
          {t("certificateFailed", { host })}
          <Prose text={pending.reason ?? ""} />
          {#snippet actions()}<Button onclick={order}>{common("retry")}</Button>{/snippet}
        </Notice>
      {:else if pending && !missing}
        <Notice>{t("certificatePending", { host })} <Prose text={pending.reason ?? ""} /></Notice>
      {:else if !pending && status.acme_directory}
        <Notice tone="good">
          {t("certificateIssued", { host })}
          {#if status.origin && location.hostname !== host}
            <a href="{status.origin}/admin{href(['setup', 'dns'])}">{t("goOnAt", { host })}</a>
          {/if}
        </Notice>
      {/if}
      {#if zone}<details><summary>{t("zone")}</summary><Code text={zone} /></details>{/if}
      <DnsRecords domain={status.domain} {records} />
      <details>
        <summary>{t("recommended", { count: recommended.length })}</summary>
        <DnsRecords domain={status.domain} records={recommended} />
      </details>
    {/snippet}
  </Loaded>
</Step>

<style>
  summary {
    color: var(--accent-ink);
    font-weight: 500;
  }
  [open] summary {
    margin-block-end: var(--space-3);
  }
</style>
