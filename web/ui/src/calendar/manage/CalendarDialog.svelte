<!-- The settings of a new or an existing calendar or subscription. Those of a shared one are the guest's own. -->
<script lang="ts">
  import { onMount, untrack } from "svelte";
  import { JmapError } from "../../jmap/client";
  import FormDialog from "../../settings/FormDialog.svelte";
  import { reasonOf } from "../../settings/objects";
  import TextField from "../../ui/TextField.svelte";
  import { calendars, colorOf } from "../calendars.svelte";
  import { alertsOf, defaultReminders, type Reminder } from "../editor/alerts";
  import { isEqual } from "../editor/patch";
  import ReminderFields from "../editor/ReminderFields.svelte";
  import type { Calendar } from "../types";
  import { isOwn, readDavUrl, saveCalendar, stateText } from "./changes";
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

  interface Props {
    calendar?: Calendar;
    /** The new calendar is a subscription. */
    subscribes?: boolean;
    close: () => void;
  }
  let { calendar, subscribes = false, close }: Props = $props();
  const before = untrack(() => ({
    name: calendar?.name ?? "",
    color: calendar ? colorOf(calendar).toLowerCase() : unusedColor(),
    withTime: defaultReminders(calendar, false),
    withoutTime: defaultReminders(calendar, true),
  }));
  let { name, color, withTime, withoutTime } = $state(structuredClone(before));
  const mayMail = $derived(!calendar || isOwn(calendar));
  let url = $state("");
  const hasReminders = $derived(calendar ? calendar.myRights.mayWriteAll : !subscribes);
  let davUrl = $state<string>();

  function unusedColor(): string {
    const used = calendars.list.map((one) => colorOf(one).toLowerCase());
    return (COLORS.find(([, value]) => !used.includes(value)) ?? COLORS[0])[1];
  }

  onMount(async () => (davUrl = calendar && (await readDavUrl(calendar).catch(() => undefined))));

  function alertMap(reminders: Reminder[]) {
    return reminders.length > 0 ? Object.fromEntries(alertsOf(reminders).entries()) : null;
  }

  function failureOf(error: unknown): string {
    const reason =
      subscribes && error instanceof JmapError && error.type === "invalidProperties" && error.description;
    return reason ? t("calendars.subscription.refused", { reason }) : reasonOf(error);
  }

  function save() {
    // What was not changed stays as another client wrote it.
    const changed = {
      ...(name.trim() !== before.name && { name: name.trim() }),
      ...((!calendar || color !== before.color) && { color }),
      ...(!isEqual(withTime, before.withTime) && { defaultAlertsWithTime: alertMap(withTime) }),
      ...(!isEqual(withoutTime, before.withoutTime) && { defaultAlertsWithoutTime: alertMap(withoutTime) }),
      ...(subscribes && { subscription: { url: url.trim() } }),
    };
    return saveCalendar(calendar, changed).then(() => null, failureOf);
  }
</script>

{#snippet swatch(label: string, value: string)}
  <input type="radio" name="colour" {value} bind:group={color} aria-label={label} style:background={value} />
{/snippet}

<FormDialog
  title={t(calendar ? "calendars.editTitle" : subscribes ? "calendars.subscribe" : "calendars.new")}
  submit={subscribes ? t("calendars.subscription.start") : undefined}
  {close}
  {save}
>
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
  {#if subscribes}
    <TextField
      label={t("calendars.subscription.url")}
      hint={t("calendars.subscription.hint")}
      bind:value={url}
      inputmode="url"
      autocapitalize="off"
      autocomplete="off"
      spellcheck="false"
      required
    />
  {:else if calendar?.subscription}
    <TextField
      label={t("calendars.subscription.url")}
      hint={stateText(calendar.subscription)}
      value={calendar.subscription.url}
      readonly
    />
  {/if}
  {#if hasReminders}
    <ReminderFields
      label={t("calendars.remindersWithTime")}
      bind:reminders={withTime}
      isAllDay={false}
      {mayMail}
    />
    <ReminderFields
      label={t("calendars.remindersWithoutTime")}
      bind:reminders={withoutTime}
      isAllDay
      {mayMail}
    />
  {/if}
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
