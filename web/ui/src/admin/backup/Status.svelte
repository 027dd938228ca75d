<!-- How the backup stands, and what can be done with it. -->
<script lang="ts">
  import { isAdmin } from "../forms";
  import {
    act,
    api,
    Button,
    Card,
    common,
    confirmDanger,
    duration,
    Facts,
    mediumDate,
    Notice,
    RowMenu,
    showToast,
    type Schema,
  } from "../kit";
  import JobResult from "./JobResult.svelte";
  import { follow, latest } from "./jobs.svelte";
  import { t } from "./text";

  let { status, edit }: { status: Schema["BackupStatus"]; edit: () => void } = $props();
  const target = $derived(status.target);
  const keep = $derived(duration(status.keep_seconds));
  let isStarting = $state(false);
  const disabled = $derived(isStarting || latest.job?.running);

  async function start(request: Promise<Schema["BackupJob"] | null>) {
    isStarting = true;
    await act(() => request.then(follow));
    isStarting = false;
  }

  async function turnOff() {
    const unsaved = (await api.delete("/backup"))?.unsaved;
    latest.job = latest.failure = undefined;
    if (unsaved) showToast(unsaved, { kind: "error", seconds: 0 });
  }

  const danger = (label: string, text: string, run: () => Promise<void>) => ({
    label,
    danger: true,
    run: () => confirmDanger({ title: label, text, submit: label, run }),
  });
  const jobs = $derived([
    { label: t("full"), run: () => start(api.post("/backup/now", { body: { full: true } })) },
    danger(t("prune"), t("pruneText", { keep, target }), () => api.post("/backup/prune").then(follow)),
  ]);
</script>

{#if status.paused}<Notice tone="warning">{t("paused")}</Notice>
{:else if status.problem}<Notice tone="bad">{status.problem}</Notice>{/if}
<Card title={status.saved_until ? t("savedUntil", { time: mediumDate(status.saved_until) }) : t("first")}>
  <Facts
    items={[
      [t("target"), target],
      [t("keep"), keep],
      [t("every"), duration(status.every_seconds)],
    ]}
  />
  {#if isAdmin()}
    <div class="inline">
      <Button kind="primary" {disabled} onclick={() => start(api.post("/backup/now"))}>{t("now")}</Button>
      <Button {disabled} onclick={() => start(api.post("/backup/verify"))}>{t("verify")}</Button>
      <Button onclick={edit}>{common("edit")}</Button>
      <RowMenu
        label={common("actions")}
        items={[...(disabled ? [] : jobs), danger(t("off"), t("offText", { target }), turnOff)]}
      />
    </div>
    {#if latest.failure}<Notice tone="bad">
        {latest.failure}
      </Notice>{:else if latest.job && !isStarting}<JobResult job={latest.job} />{/if}
  {/if}
</Card>
