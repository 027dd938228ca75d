<!-- Imports mail files into a folder, and says what came of it. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { JmapError, type Mailbox } from "../jmap/client";
  import { mailboxes, mailboxName } from "../mail/mailboxes.svelte";
  import { t, type Key } from "../text";
  import Button from "../ui/Button.svelte";
  import Dialog from "../ui/Dialog.svelte";
  import { MailImport, type Listed } from "./mailImport";

  let { files, mailbox, close }: { files: File[]; mailbox: Mailbox; close: () => void } = $props();
  const SEVERITIES = ["problem", "leftOut", "note"] as const;
  const stop = new AbortController();
  // svelte-ignore state_referenced_locally (the dialog is about these files)
  const mail = new MailImport(files, mailbox.id, stop.signal);
  let share = $state(0);
  let phase = $state<"running" | "failed" | "done">("running");
  let failure = $state("");
  let report = $state.raw(mail.report);

  const name = $derived(files.length === 1 ? files[0].name : t("transfer.files", { count: files.length }));
  const describe = ({ file, line, cause, value }: Listed) =>
    t(files.length === 1 ? "transfer.line" : "transfer.lineOf", {
      file,
      line: String(line),
      reason: t(`transfer.cause.${cause}` as Key, { value }),
    });

  async function run() {
    phase = "running";
    try {
      await mail.run((done) => (share = done));
      phase = "done";
    } catch (error) {
      if (stop.signal.aborted) return;
      const isFull = error instanceof JmapError && error.type === "overQuota";
      failure = t(isFull ? "settings.error.overQuota" : "transfer.interrupted");
      phase = "failed";
    }
    report = structuredClone(mail.report);
    void mailboxes.refresh();
  }
  onMount(() => {
    void run();
    return () => stop.abort();
  });
</script>

<Dialog title={t("transfer.importInto", { name: mailboxName(mailbox) })} {close}>
  {#if phase === "failed"}<p role="alert">{failure}</p>{/if}
  {#if phase === "running"}
    <label>
      {t("transfer.running", { name })}
      <progress value={share}></progress>
    </label>
  {:else}
    <div role="status">
      <p>{t("transfer.imported", { count: report.imported })}</p>
      {#if report.known > 0}<p>{t("transfer.known", { count: report.known })}</p>{/if}
      {#each SEVERITIES as severity (severity)}
        {const { count, first } = $derived(report.findings[severity])}
        {#if count > 0}
          <p>{t(`transfer.${severity}`, { count })}</p>
          <ul>
            {#each first as finding (finding)}<li>{describe(finding)}</li>{/each}
            {#if count > first.length}<li>{t("transfer.unlisted", { count: count - first.length })}</li>{/if}
          </ul>
        {/if}
      {/each}
    </div>
  {/if}
  {#snippet actions()}
    {#if phase === "failed"}<Button onclick={run}>{t("settings.continue")}</Button>{/if}
    <Button kind={phase === "running" ? "plain" : "primary"} onclick={close}>
      {t(phase === "running" ? "ui.cancel" : phase === "done" ? "settings.done" : "ui.close")}
    </Button>
  {/snippet}
</Dialog>

<style>
  label,
  div {
    display: grid;
    gap: var(--space-3);
  }
  progress {
    width: 100%;
  }
  ul {
    display: grid;
    gap: var(--space-1);
    padding-inline-start: var(--space-4);
    color: var(--ink-2);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
</style>
