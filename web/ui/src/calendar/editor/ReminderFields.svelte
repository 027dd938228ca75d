<!-- The reminders of an event, and a button that adds one. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import X from "@lucide/svelte/icons/x";
  import { tick } from "svelte";
  import IconButton from "../../ui/IconButton.svelte";
  import { t } from "../text";
  import { reminderChoices, reminderText, whenText, type Reminder } from "./alerts";

  interface Props {
    reminders: Reminder[];
    isAllDay: boolean;
    /** The node mails reminders only for the user's own calendars. */
    mayMail: boolean;
    /** Shown above them. */
    label?: string;
  }
  let { reminders = $bindable(), isAllDay, mayMail, label }: Props = $props();
  const choices = $derived(reminderChoices(isAllDay));
  const unused = $derived(
    [isAllDay ? choices[1] : 10, ...choices].find((one) => reminders.every(({ when }) => when !== one)),
  );
  let element: HTMLElement;

  async function add() {
    reminders.push({ when: unused ?? 0, byMail: false });
    await tick();
    [...element.querySelectorAll<HTMLElement>(".when")].at(-1)?.focus();
  }

  function remove(index: number) {
    reminders.splice(index, 1);
    element.querySelector<HTMLElement>(".add")?.focus();
  }
</script>

<div class="reminders" role="group" aria-label={label ?? t("calendar.reminders")} bind:this={element}>
  {#if label}<span>{label}</span>{/if}
  {#each reminders as reminder, index (index)}
    {const text = $derived(reminderText(reminder, isAllDay))}
    <div class="reminder">
      <select class="when" aria-label={t("calendar.reminder")} bind:value={reminder.when}>
        {#each new Set([...choices, reminder.when]) as choice (choice)}
          <option value={choice}>{whenText(choice, isAllDay)}</option>
        {/each}
      </select>
      {#if mayMail || reminder.byMail}
        <select
          aria-label={t("calendar.reminderKind")}
          disabled={typeof reminder.when === "string"}
          bind:value={reminder.byMail}
        >
          <option value={false}>{t("calendar.onScreen")}</option>
          <option value={true}>{t("calendar.byMail")}</option>
        </select>{/if}
      <IconButton label={t("calendar.remove", { name: text })} onclick={() => remove(index)}>
        <X size={16} />
      </IconButton>
    </div>
  {/each}
  <button class="add" type="button" onclick={add}><Plus size={18} />{t("calendar.addReminder")}</button>
</div>

<style>
  .reminders {
    display: grid;
    gap: var(--space-2);
  }
  .reminder,
  .add {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
  span {
    color: var(--ink-2);
    font-size: var(--text-s);
    font-weight: 500;
  }
  .when {
    flex: 1;
    width: 0;
  }
  .add {
    justify-self: start;
    min-height: 28px;
    color: var(--accent-ink);
    font-weight: 500;
  }
</style>
