<!-- A choice of durations in seconds. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { duration, SelectField } from "../kit";
  import { t } from "./text";

  let {
    label = t("validFor"),
    seconds = $bindable(),
    choices,
  }: { label?: string; seconds: number; choices: number[] } = $props();
  // The command line can have set any value.
  const all = untrack(() => [...new Set([...choices, seconds])].sort((one, other) => one - other));
</script>

<SelectField
  {label}
  bind:value={() => String(seconds), (value) => (seconds = Number(value))}
  options={all.map((value) => [String(value), duration(value)])}
/>
