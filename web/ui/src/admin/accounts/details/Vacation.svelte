<!-- The vacation reply, which its owner also sees in the webmail. -->
<script lang="ts">
  import { dayOf, endOfDay, startOfDay } from "../../../settings/days";
  import { Property } from "../../forms";
  import { api, Checkbox, FormDialog, mediumDate, resource, TextArea, TextField } from "../../kit";
  import { t } from "./text";

  const ROUTE = "/accounts/{address}/vacation";

  let { address }: { address: string } = $props();
  const stored = resource(() => api.get(ROUTE, { path: { address } }));
  const active = $derived.by(() => {
    const { enabled, until } = stored.value ?? {};
    return enabled && !(until && Date.parse(until) < Date.now()) ? stored.value : undefined;
  });
  let form = $state<{ isOn: boolean; from: string; until: string; subject: string; text: string }>();

  function edit() {
    const { subject, text } = stored.value!;
    form = {
      isOn: true,
      from: dayOf(active?.from ?? null),
      until: dayOf(active?.until ?? null),
      subject: subject ?? "",
      text: text ?? "",
    };
  }

  async function save() {
    const [path, { isOn, from, until, subject, text }] = [{ address }, form!];
    // While a reply is on, the node keeps the dates that are left out.
    if (!isOn || (active?.from && !from) || (active?.until && !until)) await api.delete(ROUTE, { path });
    if (isOn)
      await api.put(ROUTE, { path, body: { from: startOfDay(from), until: endOfDay(until), subject, text } });
  }
</script>

<Property label={t("vacation")} hint={active?.subject ?? undefined} run={stored.value && edit}>
  {stored.value ? t(active ? "on" : "off") : stored.error?.message}
  {#if active?.from}{t("from", { time: mediumDate(active.from) })}{/if}
  {#if active?.until}{t("until", { time: mediumDate(active.until) })}{/if}
</Property>
{#if form}
  <FormDialog title={t("vacation")} close={() => (form = undefined)} {save}>
    <Checkbox label={t("vacationOn")} bind:checked={form.isOn} />
    {#if form.isOn}
      <div class="inline">
        <TextField label={t("firstDay")} type="date" bind:value={form.from} />
        <TextField label={t("lastDay")} type="date" bind:value={form.until} min={form.from} />
      </div>
      <TextField label={t("subject")} bind:value={form.subject} />
      <TextArea label={t("text")} bind:value={form.text} rows={5} required />
    {/if}
  </FormDialog>
{/if}
