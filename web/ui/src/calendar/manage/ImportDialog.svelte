<!-- Imports an iCalendar file into a calendar and says what came of it. -->
<script lang="ts">
  import { JmapError } from "../../jmap/client";
  import FormDialog from "../../settings/FormDialog.svelte";
  import { fileSize, visible } from "../../text";
  import type { Calendar } from "../types";
  import { importFile, type Entry, type Report } from "./files";
  import { FILE_BYTES_MAX } from "./limits";
  import { t } from "./text";

  let { calendar, close }: { calendar: Calendar; close: () => void } = $props();
  let files = $state<FileList>();
  let report = $state.raw<Report>();
  let isRunning = $state(false);

  async function next(): Promise<string | null> {
    if (report) return (close(), null);
    isRunning = true;
    try {
      report = await importFile(calendar, files![0]);
      return null;
    } catch (error) {
      const type = error instanceof JmapError ? error.type : "other";
      if (type === "tooLarge") return t("calendars.import.tooLarge", { size: fileSize(FILE_BYTES_MAX) });
      return t(type === "notCalendar" ? "calendars.import.notCalendar" : "calendars.import.interrupted");
    } finally {
      isRunning = false;
    }
  }
</script>

{#snippet entries(heading: string, list: Entry[])}
  <p>{heading}</p>
  <ul>
    {#each list as entry (entry)}
      <li><bdi>{visible(entry.name)}</bdi>: <bdi lang="en">{visible(entry.reason)}</bdi></li>
    {/each}
  </ul>
{/snippet}

<FormDialog
  title={t("calendars.import.title", { name: visible(calendar.name) })}
  {close}
  save={next}
  submit={t(report ? "settings.done" : "calendars.import.start")}
  disabled={!files?.length}
  stays
>
  {#if !report}
    <label>
      {t("calendars.import.file")}
      <input type="file" accept=".ics,.ical,text/calendar" bind:files />
    </label>
  {/if}
  <div role="status">
    {#if report}
      <p>{t("calendars.import.created", { count: report.created })}</p>
      {#if report.known > 0}<p>{t("calendars.import.known", { count: report.known })}</p>{/if}
      {#if report.leftOutCount > 0}
        {@render entries(t("calendars.import.leftOut", { count: report.leftOutCount }), report.leftOut)}
      {/if}
      {#if report.failedCount > 0}
        {@render entries(t("calendars.import.failed", { count: report.failedCount }), report.failed)}
      {/if}
      {#if report.cutShort}<p class="failure">{t("calendars.import.cutShort")}</p>{/if}
      {#if report.stopped}
        <p class="failure">{t("calendars.import.stopped", { reason: report.stopped })}</p>
      {/if}
      {#if report.charsetGuessed}<p>{t("contacts.import.guessed")}</p>{/if}
    {:else if isRunning}
      <p>{t("contacts.import.running", { name: files?.[0].name ?? "" })}</p>
    {:else}
      <small>{t("calendars.import.hint")}</small>
    {/if}
  </div>
</FormDialog>

<style>
  label,
  div {
    display: grid;
    gap: var(--space-3);
    min-width: 0;
    overflow-wrap: anywhere;
  }
  input {
    width: 100%;
  }
  input::file-selector-button {
    min-height: var(--control);
    margin-inline-end: var(--space-3);
    padding-inline: var(--space-4);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    background: var(--surface);
    color: inherit;
    font: inherit;
  }
  ul,
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  ul {
    display: grid;
    gap: var(--space-1);
    padding-inline-start: var(--space-4);
  }
  .failure {
    color: var(--danger);
  }
</style>
