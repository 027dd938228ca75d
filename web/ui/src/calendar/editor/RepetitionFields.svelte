<!-- How an event repeats: a preset, or a custom rule. -->
<script lang="ts">
  import { untrack } from "svelte";
  import SelectField from "../../ui/SelectField.svelte";
  import TextField from "../../ui/TextField.svelte";
  import { daysOf, monthStart, periodOf, weekdayOf, WEEKDAYS } from "../days";
  import { weekdayText } from "../format";
  import { t } from "../text";
  import type { Day, Weekday } from "../types";
  import { isEqual } from "./patch";
  import {
    FREQUENCIES,
    monthlyChoices,
    monthlyText,
    presets,
    repetitionText,
    type Repetition,
  } from "./repetition";

  let { repetition = $bindable(), start }: { repetition: Repetition; start: Day } = $props();
  const ENDS = ["never", "count", "until"] as const;
  /** Another client's rule stays a choice, so that the user can go back to it. */
  const stored = untrack(() => (repetition.frequency === "other" ? [$state.snapshot(repetition)] : []));
  const choices = $derived([...presets(start), ...stored]);
  let isCustom = $state(false);
  const preset = $derived(isCustom ? -1 : choices.findIndex((choice) => isEqual(choice, repetition)));
  const days = $derived(repetition.days.length > 0 ? repetition.days : [weekdayOf(start)]);
  const monthly = $derived(
    monthlyChoices(start)
      .concat(repetition.monthly)
      .filter((one, at, all) => all.indexOf(one) === at),
  );

  function choose(index: string) {
    isCustom = index === "-1";
    if (!isCustom) repetition = structuredClone(choices[Number(index)]);
    else if (repetition.frequency === "none" || repetition.frequency === "other")
      repetition.frequency = "weekly";
  }

  function toggle(day: Weekday) {
    repetition.days = WEEKDAYS.filter((one) => days.includes(one) !== (one === day));
  }

  function setEnds(ends: string) {
    repetition.ends = ends as Repetition["ends"];
    if (ends === "until") repetition.until ||= monthStart(start, 3);
  }
</script>

<SelectField
  label={t("calendar.repeat")}
  bind:value={() => String(preset), choose}
  options={[
    ...choices.map((choice, index): [string, string] => [String(index), repetitionText(choice, start)]),
    ["-1", t("calendar.repeat.custom")],
  ]}
/>
{#if preset === -1}
  <div class="custom" onfocusin={() => (isCustom = true)}>
    <SelectField
      label={t("calendar.frequency")}
      bind:value={repetition.frequency}
      options={FREQUENCIES.map((one) => [one, t(`calendar.repeat.${one}`)])}
    />
    <TextField
      label={t("calendar.interval")}
      type="number"
      min="1"
      max="999"
      required
      bind:value={() => String(repetition.interval || ""), (text) => (repetition.interval = Number(text))}
    />
    {#if repetition.frequency === "weekly"}
      <div class="wide days" role="group" aria-label={t("calendar.repeatOn")}>
        {#each daysOf(periodOf("week", start)).map(weekdayOf) as day (day)}
          <button
            type="button"
            aria-pressed={days.includes(day)}
            aria-label={weekdayText(day, "long")}
            onclick={() => toggle(day)}
          >
            {weekdayText(day, "narrow")}
          </button>
        {/each}
      </div>
    {:else if repetition.frequency === "monthly"}
      <div class="wide">
        <SelectField
          label={t("calendar.repeatOn")}
          bind:value={repetition.monthly}
          options={monthly.map((one) => [one, monthlyText(one, start)])}
        />
      </div>
    {/if}
    <SelectField
      label={t("calendar.ends")}
      bind:value={() => repetition.ends, setEnds}
      options={ENDS.map((one) => [one, t(`calendar.ends.${one}`)])}
    />
    {#if repetition.ends === "count"}
      <TextField
        label={t("calendar.count")}
        type="number"
        min="1"
        required
        bind:value={() => String(repetition.count || ""), (text) => (repetition.count = Number(text))}
      />
    {:else if repetition.ends === "until"}
      <TextField label={t("calendar.lastDay")} type="date" required bind:value={repetition.until} />
    {/if}
    <p class="wide">{repetitionText(repetition, start)}</p>
  </div>
{/if}

<style>
  .custom {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    align-items: end;
    gap: var(--space-3) var(--space-2);
    padding: var(--space-3);
    border-radius: var(--radius);
    background: var(--surface-2);
  }
  .custom :global(input) {
    min-width: 0;
  }
  .wide {
    grid-column: 1 / -1;
  }
  .days {
    display: flex;
    justify-content: space-between;
  }
  button {
    width: 34px;
    height: 34px;
    border: 1px solid var(--line-strong);
    border-radius: 50%;
    font-size: var(--text-s);
    text-align: center;
  }
  button[aria-pressed="true"] {
    border-color: transparent;
    background: var(--accent);
    color: var(--on-accent);
    font-weight: 600;
  }
  p {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
</style>
