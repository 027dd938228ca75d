<!-- The reminders of an event, and a button that adds one. -->
<script lang="ts">
  import Bell from "@lucide/svelte/icons/bell";
  import Plus from "@lucide/svelte/icons/plus";
  import X from "@lucide/svelte/icons/x";
  import { tick } from "svelte";
  import IconButton from "../../ui/IconButton.svelte";
  import { t } from "../text";
  import { reminderChoices, reminderText, type Reminder } from "./alerts";

  let { reminders = $bindable(), isAllDay }: { reminders: Reminder[]; isAllDay: boolean } = $props();
  const choices = $derived(reminderChoices(isAllDay));
  const unused = $derived([isAllDay ? choices[1] : 10, ...choices].find((one) => !reminders.includes(one)));
  let element: HTMLElement;

  async function add() {
    reminders.push(unused ?? 0);
    await tick();
    [...element.querySelectorAll("select")].at(-1)?.focus();
  }

  function remove(index: number) {
    reminders.splice(index, 1);
    element.querySelector<HTMLElement>(".add")?.focus();
  }
</script>

<div class="reminders" role="group" aria-label={t("calendar.reminders")} bind:this={element}>
  {#each reminders as reminder, index (index)}
    {@const text = reminderText(reminder, isAllDay)}
    <div class="reminder">
      <Bell size={18} />
      <select aria-label={t("calendar.reminder")} bind:value={reminders[index]}>
        {#if !choices.includes(reminder as number)}<option value={reminder}>{text}</option>{/if}
        {#each choices as choice (choice)}<option value={choice}>{reminderText(choice, isAllDay)}</option
          >{/each}
      </select>
      <IconButton label={t("calendar.remove", { name: text })} onclick={() => remove(index)}
        ><X size={16} /></IconButton
      >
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
  select {
    flex: 1;
    width: 0;
    min-height: 40px;
    padding-inline: var(--space-3);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    background: var(--surface);
  }
  .add {
    justify-self: start;
    min-height: 28px;
    color: var(--accent-ink);
    font-weight: 500;
  }
</style>
