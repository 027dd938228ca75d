<!-- Name and colour of a new or an existing calendar. Those of a shared one are the guest's own. -->
<script lang="ts">
  import { onMount, untrack } from "svelte";
  import FormDialog from "../../settings/FormDialog.svelte";
  import { reasonOf } from "../../settings/objects";
  import TextField from "../../ui/TextField.svelte";
  import { calendars, colorOf } from "../calendars.svelte";
  import type { Calendar } from "../types";
  import { isOwn, readDavUrl, saveCalendar } from "./changes";
  import { NAME_CHARACTERS_MAX } from "./limits";
  import { t } from "./text";

  /** The colours of labels. Other clients read them, so they cannot be variables. */
  const COLORS = [
    ["blue", "#3e7bfa"],
    ["green", "#2f9e44"],
    ["orange", "#e08600"],
    ["purple", "#9d5bd2"],
    ["teal", "#12a0a0"],
    ["pink", "#e255a1"],
    ["red", "#e5484d"],
    ["grey", "#838fa1"],
  ] as const;

  let { calendar, close }: { calendar?: Calendar; close: () => void } = $props();
  const before = untrack(() => ({
    name: calendar?.name ?? "",
    color: calendar ? colorOf(calendar).toLowerCase() : unusedColor(),
  }));
  let { name, color } = $state({ ...before });
  let davUrl = $state<string>();

  function unusedColor(): string {
    const used = calendars.list.map((one) => colorOf(one).toLowerCase());
    return (COLORS.find(([, value]) => !used.includes(value)) ?? COLORS[0])[1];
  }

  onMount(async () => (davUrl = calendar && (await readDavUrl(calendar).catch(() => undefined))));

  function save() {
    // What was not changed stays as another client wrote it.
    const changed = {
      ...(name.trim() !== before.name && { name: name.trim() }),
      ...((!calendar || color !== before.color) && { color }),
    };
    return saveCalendar(calendar, changed).then(() => null, reasonOf);
  }
</script>

{#snippet swatch(label: string, value: string)}
  <input type="radio" name="colour" {value} bind:group={color} aria-label={label} style:background={value} />
{/snippet}

<FormDialog title={t(calendar ? "calendars.editTitle" : "calendars.new")} {close} {save}>
  <TextField
    label={t("settings.name")}
    hint={calendar && !isOwn(calendar) ? t("calendars.onlyYours") : undefined}
    bind:value={name}
    pattern=".*\S.*"
    maxlength={NAME_CHARACTERS_MAX}
    autocomplete="off"
    required
    autofocus
  />
  <div role="radiogroup" aria-label={t("label.colour")}>
    {#each COLORS as [label, value] (value)}{@render swatch(t(`label.${label}`), value)}{/each}
    {#if COLORS.every(([, value]) => value !== before.color)}
      {@render swatch(t("calendars.presentColour"), before.color)}
    {/if}
  </div>
  {#if davUrl}<TextField label={t("calendars.davUrl")} value={davUrl} readonly />{/if}
</FormDialog>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
  }
  input {
    width: 30px;
    height: 30px;
    margin: 0;
    border-radius: 50%;
    appearance: none;
    cursor: pointer;
    forced-color-adjust: none;
  }
  input:checked {
    border: 2px solid var(--ink);
    box-shadow: inset 0 0 0 3px var(--raised);
  }
</style>
