<!-- Text and days of the automatic reply. -->
<script lang="ts" module>
  export interface VacationResponse {
    isEnabled: boolean;
    fromDate: string | null;
    toDate: string | null;
    subject: string | null;
    textBody: string | null;
  }
</script>

<script lang="ts">
  import { away } from "../guidance/away.svelte";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import TextArea from "../ui/TextArea.svelte";
  import TextField from "../ui/TextField.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { dayOf, endOfDay, startOfDay } from "./days";
  import { change } from "./objects";
  import Rows from "./Rows.svelte";
  import Switch from "./Switch.svelte";

  let { response }: { response: VacationResponse } = $props();
  // svelte-ignore state_referenced_locally (the form changes its own copy)
  const given = response;
  const isStoredOn = $derived((away.vacation ?? given).isEnabled);
  /** Follows "Turn off" in the notice above. */
  let isEnabled = $derived(isStoredOn);
  let first = $state(dayOf(given.fromDate));
  let last = $state(dayOf(given.toDate));
  let subject = $state(given.subject ?? "");
  let text = $state(given.textBody ?? "");
  let isBusy = $state(false);

  async function save(event: SubmitEvent) {
    event.preventDefault();
    isBusy = true;
    const values = {
      isEnabled,
      fromDate: startOfDay(first),
      toDate: endOfDay(last),
      subject: subject.trim() || null,
      textBody: text.trim() ? text : null,
    };
    const failure = await change("VacationResponse/set", { update: ["singleton", values] });
    isBusy = false;
    showToast(failure ?? t("settings.saved"), { kind: failure ? "error" : "info" });
  }
</script>

<form onsubmit={save}>
  <Rows>
    <Switch label={t("settings.vacationOn")} checked={isEnabled} change={(on) => (isEnabled = on)} />
  </Rows>
  <div class="days">
    <TextField label={t("settings.firstDay")} type="date" bind:value={first} />
    <TextField label={t("settings.lastDay")} type="date" min={first} bind:value={last} />
  </div>
  <TextField label={t("compose.subject")} hint={t("settings.vacationSubjectHint")} bind:value={subject} />
  <TextArea label={t("compose.text")} bind:value={text} required={isEnabled} rows={7} />
  <div><Button kind="primary" type="submit" disabled={isBusy}>{t("settings.save")}</Button></div>
</form>

<style>
  form {
    display: grid;
    gap: var(--space-4);
  }
  .days {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(180px, 1fr));
    gap: var(--space-4);
  }
</style>
