<!-- Start, end and zone. A changed start takes the end with it. -->
<script lang="ts">
  import { untrack } from "svelte";
  import SelectField from "../../ui/SelectField.svelte";
  import TextField from "../../ui/TextField.svelte";
  import { zoneOptions } from "../format";
  import { t } from "../text";
  import { displayZone } from "../zone";
  import Check from "./Check.svelte";
  import { areComplete, withLengthOf, type Times } from "./form";

  let { times = $bindable() }: { times: Times } = $props();
  const zones = untrack(() => zoneOptions(times.zone, displayZone()));
  /** A field is empty while a date is being typed. */
  let complete = untrack(() => ({ ...times }));

  $effect(() => {
    if (areComplete(times)) complete = { ...times };
  });

  function setStart(part: Partial<Times>) {
    const changed = { ...times, ...part };
    times = areComplete(changed) ? withLengthOf(complete, changed) : changed;
  }
</script>

<div class="times" class:days={times.isAllDay}>
  <TextField
    label={t("calendar.startDay")}
    type="date"
    required
    bind:value={() => times.startDay, (startDay) => setStart({ startDay })}
  />
  {#if !times.isAllDay}
    <TextField
      label={t("calendar.startTime")}
      type="time"
      required
      bind:value={() => times.startTime, (startTime) => setStart({ startTime })}
    />
  {/if}
  <TextField label={t("calendar.endDay")} type="date" required bind:value={times.endDay} />
  {#if !times.isAllDay}
    <TextField label={t("calendar.endTime")} type="time" required bind:value={times.endTime} />
  {/if}
</div>
<Check label={t("calendar.allDay")} bind:checked={times.isAllDay} />
{#if !times.isAllDay}
  <SelectField
    label={t("calendar.zone")}
    bind:value={times.zone}
    options={[["", t("calendar.floating")], ...zones]}
  />
{/if}

<style>
  .times {
    display: grid;
    grid-template-columns: minmax(0, 5fr) minmax(0, 4fr);
    gap: var(--space-3) var(--space-2);
  }
  .days {
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }
  .times :global(input) {
    min-width: 0;
  }
</style>
