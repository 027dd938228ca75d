<!-- The owner's choice of how long a folder keeps its mail. -->
<script lang="ts">
  import type { Mailbox } from "../jmap/client";
  import { mailboxName } from "../mail/mailboxes.svelte";
  import FormDialog from "../settings/FormDialog.svelte";
  import Loading from "../settings/Loading.svelte";
  import { change } from "../settings/objects";
  import SelectField from "../ui/SelectField.svelte";
  import TextField from "../ui/TextField.svelte";
  import { DAYS_MAX, daysOf, formOf, type Form } from "./form";
  import { loadRetention } from "./retention";
  import { duration, t, whatStays } from "./text";

  let { mailbox, close }: { mailbox: Mailbox; close: () => void } = $props();
  let form = $state<Form>();
  let loading = $state.raw(load());

  async function load() {
    const retention = await loadRetention(mailbox.id);
    form = formOf(retention.days);
    return retention;
  }

  async function save() {
    const { id } = mailbox;
    const failure = await change("MailboxRetention/set", { update: [id, { days: daysOf(form!) }] });
    // A change whose response was lost may have been stored.
    void loadRetention(id).catch(() => undefined);
    return failure;
  }

  const defaultText = (seconds: number | null) =>
    seconds ? t("expiry.default", { time: duration(seconds) }) : t("expiry.defaultNever");
</script>

<FormDialog title={t("expiry.titleOf", { name: mailboxName(mailbox) })} disabled={!form} {close} {save}>
  <Loading {loading} retry={() => (loading = load())}>
    {#snippet children({ defaultSeconds })}
      {#if form}
        <SelectField
          label={t("expiry.choice")}
          bind:value={form.choice}
          options={[
            ["default", defaultText(defaultSeconds)],
            ["never", t("expiry.never")],
            ["days", t("expiry.afterDays")],
          ]}
        />
        {#if form.choice === "days"}
          <TextField
            label={t("expiry.days")}
            type="number"
            min={1}
            max={DAYS_MAX}
            bind:value={form.days}
            required
          />
        {/if}
        {#if form.choice === "days" || (form.choice === "default" && defaultSeconds)}
          <p>{form.choice === "days" ? t("expiry.hint") : ""} {whatStays(mailbox.role)}</p>
        {/if}
      {/if}
    {/snippet}
  </Loading>
</FormDialog>

<style>
  p {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
</style>
