<!-- Open alerts, who is notified, and a test of that. -->
<script lang="ts">
  import {
    act,
    api,
    Badge,
    Button,
    Card,
    hasRole,
    Loaded,
    Notice,
    Prose,
    resource,
    Time,
    type Schema,
  } from "../kit";
  import { t } from "./text";

  const list = resource(() => api.get("/alerts"), { everyMs: 30_000 });
  const destinations = $derived(
    [...(list.value?.recipients ?? []), ...(list.value?.webhook ? [t("webhook")] : [])].join(", "),
  );
  let results: Schema["AlertTestItem"][] = $state([]);
  const resume = () => act(() => api.post("/alerts/resume"));
  const test = () =>
    act(
      async () =>
        (results = (await api.post("/alerts/test"))?.items ?? [{ destination: destinations, error: null }]),
    );
</script>

<Card title={t("alerts")} hint={list.value && t(destinations ? "notified" : "nobody", { destinations })}>
  {#snippet actions()}
    {#if hasRole("admin")}
      <a class="button" href="#/settings?q=alert">{t("configure")}</a>
      <Button disabled={!destinations} onclick={test}>{t("test")}</Button>
    {/if}
  {/snippet}
  <Loaded of={list}>
    {#snippet children({ alerts, webhook_pending, paused })}
      {#if paused}
        <Notice tone="warning">
          {t("paused")}
          {#snippet actions()}{#if hasRole("admin")}<Button onclick={resume}>
                {t("resume")}
              </Button>{/if}{/snippet}
        </Notice>
      {/if}
      {#each alerts as { kind, subject, since, detail }, index (index)}
        <div>
          <p><Badge tone="bad">{kind}</Badge> <strong>{subject}</strong> · <Time at={since} /></p>
          <p class="muted small"><Prose text={detail} /></p>
        </div>
      {:else}<p>{t("noAlerts")}</p>{/each}
      {#if webhook_pending > 0}<Notice tone="warning">{t("pending", { count: webhook_pending })}</Notice>{/if}
    {/snippet}
  </Loaded>
  {#each results as { destination, error }, index (index)}
    <Notice tone={error ? "bad" : "good"}>
      {error ? `${destination}: ${error}` : t("tested", { destination })}
    </Notice>
  {/each}
</Card>
