<!-- Restores one account from the backup, after a preview of the same request. -->
<script lang="ts">
  import { AccountField } from "../forms";
  import { api, Checkbox, FormDialog, TextField, type Schema } from "../kit";
  import JobResult from "./JobResult.svelte";
  import { finished, follow } from "./jobs.svelte";
  import { t } from "./text";

  let { close }: { close: () => void } = $props();
  let address = $state("");
  let moment = $state("");
  let skipsDamaged = $state(false);
  const request = $derived({
    address: address.trim(),
    at: moment ? Date.parse(moment) : undefined,
    skip_damaged: skipsDamaged,
  });
  let preview = $state.raw<{ body: object; job?: Schema["BackupJob"] }>();
  const job = $derived(preview?.body === request ? preview.job : undefined);

  async function save() {
    const body = request;
    if (job?.restored) {
      follow(await api.post("/backup/restore", { body }));
      return close();
    }
    const show = (job?: Schema["BackupJob"]) => (preview = { body, job });
    const started = await api.post("/backup/restore", { body: { ...body, dry_run: true } });
    show(await finished(started, show).finally(show));
  }
</script>

<FormDialog title={t("restoreTitle")} submit={t(job?.restored ? "restore" : "preview")} {close} {save} stays>
  <AccountField label={t("account")} bind:value={address} required />
  <TextField label={t("moment")} bind:value={moment} type="datetime-local" hint={t("momentHint")} />
  <Checkbox label={t("skipDamaged")} bind:checked={skipsDamaged} />
  {#if job}<JobResult {job} isPreview />{/if}
</FormDialog>
