<!-- The DKIM keys of a domain, and their rotation. -->
<script lang="ts">
  import { DAY_SECONDS, HOUR_SECONDS, Lifetime, managesDomains } from "../forms";
  import {
    api,
    Badge,
    Button,
    Card,
    Checkbox,
    common,
    DnsRecords,
    FormDialog,
    Loaded,
    mediumDate,
    Notice,
    resource,
    Table,
  } from "../kit";
  import { t } from "./text";

  const TONES = { signing: "good", waiting: "info", unpublished: "warning", retired: "plain" } as const;

  let { domain }: { domain: string } = $props();
  const keys = resource(() => api.get("/domains/{domain}/dkim", { path: { domain } }));
  const coming = $derived(
    keys.value?.items.filter(({ state }) => ["waiting", "unpublished"].includes(state)) ?? [],
  );
  let isRotating = $state(false);
  let isTimed = $state(false);
  let seconds = $state(2 * DAY_SECONDS);

  const save = () =>
    api.post("/domains/{domain}/dkim", {
      path: { domain },
      body: isTimed ? { overlap_seconds: seconds } : {},
    });
</script>

<Card title={t("dkim")} hint={t("dkimHint")}>
  {#snippet actions()}
    {#if managesDomains()}<Button onclick={() => (isRotating = true)}>{t("rotate")}</Button>{/if}
  {/snippet}
  <Loaded of={keys}>
    {#snippet children({ items })}
      <Table
        label={t("dkim")}
        columns={[t("selector"), t("algorithm"), t("state")]}
        rows={items}
        empty={common("none")}
      >
        {#snippet row(key)}
          {const phase = $derived(key.state as keyof typeof TONES)}
          <td class="mono">{key.selector}</td>
          <td>{key.kind === "rsa" ? "RSA" : "Ed25519"}</td>
          <td>
            <div class="inline">
              <Badge tone={TONES[phase]}>{t(phase)}</Badge>
              {#if key.until}<span class="muted small">
                  {t(phase === "retired" ? "keepUntil" : "signsFrom", { time: mediumDate(key.until) })}
                </span>{/if}
            </div>
          </td>
        {/snippet}
      </Table>
    {/snippet}
  </Loaded>
</Card>
{#if coming.length > 0}
  <Notice tone="info">{t("publish")}</Notice>
  <Card><DnsRecords {domain} records={coming.map(({ record }) => record)} /></Card>
{/if}
{#if isRotating}
  <FormDialog title={t("rotate")} submit={t("rotate")} close={() => (isRotating = false)} {save}>
    <p>{t("rotateHint", { domain })}</p>
    <Checkbox label={t("timed")} bind:checked={isTimed} />
    {#if isTimed}
      <Lifetime
        label={t("overlap")}
        bind:seconds
        choices={[HOUR_SECONDS, 2 * DAY_SECONDS, 7 * DAY_SECONDS]}
      />
    {/if}
  </FormDialog>
{/if}
