<!-- One queued message, with its recipients and its trace. -->
<script lang="ts">
  import { visible } from "../../text";
  import {
    api,
    type ApiError,
    Badge,
    Button,
    Card,
    common,
    Facts,
    fileSize,
    FormDialog,
    hasRole,
    Loaded,
    mediumDate,
    Notice,
    Page,
    resource,
    Table,
    TextField,
    TraceTimeline,
    type Schema,
  } from "../kit";
  import { actionsOf, senderOf } from "./entry";
  import { t } from "./text";

  let { id }: { id: string } = $props();
  const TONES = { pending: "info", delivered: "good", failed: "bad" } as const;
  const orGone = (error: ApiError) => (error.status === 404 ? null : Promise.reject(error));
  const message = resource(() => api.get("/queue/{id}", { path: { id } }).catch(orGone), { everyMs: 5000 });
  const progress = $derived(`${message.value?.attempts} ${message.value?.trying}`);
  const trace = resource(
    () => {
      // Each delivery attempt adds to the trace.
      void progress;
      return api.get("/trace", { query: { about: id } });
    },
    { everyMs: 30_000 },
  );
  let redirect: { from: string; to: string } | null = $state(null);

  const facts = (entry: Schema["QueueDetails"]) =>
    [
      [t("state"), t(entry.state)],
      [t("reason"), entry.reason],
      [t("subject"), visible(entry.subject ?? "")],
      [t("author"), visible(entry.from ?? "")],
      [t("sender"), senderOf(entry)],
      [t("size"), fileSize(entry.size)],
      [t("accepted"), mediumDate(entry.accepted)],
      [t("attempts"), entry.attempts],
      [t("next"), entry.held ? null : mediumDate(entry.next_attempt)],
      [t("expires"), entry.never_expires ? common("never") : entry.held ? null : mediumDate(entry.expires)],
    ].filter(([, value]) => value);
</script>

<Page title={t("queued")} back="#/queue">
  {#snippet actions()}
    {#each message.value ? actionsOf(message.value) : [] as { label, danger, run } (label)}<Button
        kind={danger ? "danger" : "plain"}
        onclick={run}
      >
        {label}
      </Button>{/each}
  {/snippet}
  <Loaded of={message}>
    {#snippet children(entry)}
      {#if entry}
        <Card><Facts items={facts(entry)} /></Card>
        <Card title={t("recipients")}>
          <Table
            label={t("recipients")}
            columns={[t("address"), t("state"), { label: common("actions"), hidden: true }]}
            rows={entry.recipients}
          >
            {#snippet row(recipient)}
              {const outcome = $derived(recipient.state as keyof typeof TONES)}
              <td>
                {visible(recipient.address)}
                <p class="muted small">{visible(recipient.said)}</p>
              </td>
              <td><Badge tone={TONES[outcome]}>{t(outcome)}</Badge></td>
              <td>
                {#if outcome === "pending" && hasRole("admin")}<Button
                    onclick={() => (redirect = { from: recipient.address, to: "" })}
                  >
                    {t("redirect")}
                  </Button>{/if}
              </td>
            {/snippet}
          </Table>
        </Card>
      {:else}<Notice>{t("gone")}</Notice>{/if}
    {/snippet}
  </Loaded>
  <Card title={t("trace")}>
    <Loaded of={trace}>{#snippet children(report)}<TraceTimeline {report} />{/snippet}</Loaded>
  </Card>
</Page>
{#if redirect}
  {const body = $derived(redirect)}
  <FormDialog
    title={t("redirect")}
    submit={t("redirect")}
    save={() => api.post("/queue/{id}/redirect", { path: { id }, body })}
    close={() => (redirect = null)}
  >
    <TextField
      label={t("instead", { address: redirect.from })}
      bind:value={redirect.to}
      inputmode="email"
      required
    />
  </FormDialog>
{/if}
