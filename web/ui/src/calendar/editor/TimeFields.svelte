<!-- Start, end and zone. A changed start takes the end with it. -->
<script lang="ts">
  import { untrack } from "svelte";
  import TextField from "../../ui/TextField.svelte";
  import { t } from "../text";
  import ZoneField from "../ZoneField.svelte";
  import Check from "./Check.svelte";
  import { areComplete, withLengthOf, type Times } from "./form";

  /** `isBrief` leaves out the zone, and the end's date while it is the start's. */
  let { times = $bindable(), isBrief = false }: { times: Times; isBrief?: boolean } = $props();
  /** It stays true, so that the field does not vanish while it is being edited. */
  let spansDays = $state(false);
  const hasEndDay = $derived(!isBrief || times.isAllDay || spansDays);
  /** A field is empty while a date is being typed. */
  let complete = untrack(() => ({ ...times }));

  $effect(() => {
    if (!areComplete(times)) return;
    complete = { ...times };
    if (times.endDay !== times.startDay) spansDays = true;
  });

  function setStart(part: Partial<Times>) {
    const changed = { ...times, ...part };
    times = areComplete(changed) ? withLengthOf(complete, changed) : changed;
  }
</script>

<div class={["times", { days: times.isAllDay, "one-day": !hasEndDay }]}>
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
  {#if hasEndDay}
    <TextField label={t("calendar.endDay")} type="date" required bind:value={times.endDay} />
  {/if}
  {#if !times.isAllDay}
    <TextField label={t("calendar.endTime")} type="time" required bind:value={times.endTime} />
  {/if}
</div>
<Check label={t("calendar.allDay")} bind:checked={times.isAllDay} />
{#if !times.isAllDay && !isBrief}
  <ZoneField label={t("calendar.zone")} bind:value={times.zone} none={t("calendar.floating")} />
{/if}

<style>
  .times {
    display: grid;
    grid-template-columns: minmax(0, 5fr) minmax(0, 4fr);
    gap: var(--space-3) var(--space-2);
  }
  .one-day > :global(:first-child) {
    grid-column: 1 / -1;
  }
  .days,
  .one-day {
    grid-template-columns: repeat(2, minmax(0, 1fr));
  }
  .times :global(input) {
    min-width: 0;
  }
</style>
