<!-- Attendees with their answers and busy times, and a field with suggestions (the combobox pattern of ARIA). -->
<script lang="ts">
  import UserRoundMinus from "@lucide/svelte/icons/user-round-minus";
  import X from "@lucide/svelte/icons/x";
  import { isSame } from "../../compose/address";
  import { addressesOf, people, suggest, type Person as Known } from "../../compose/people";
  import { account } from "../../compose/account";
  import { afterPress } from "../../ui/afterPress";
  import IconButton from "../../ui/IconButton.svelte";
  import { isForIme } from "../../ui/ime";
  import TextField from "../../ui/TextField.svelte";
  import { AVAILABILITIES_MAX } from "../limits";
  import Person from "../Person.svelte";
  import { t } from "../text";
  import type { CalendarEvent } from "../types";
  import { addAttendees, takeTyped } from "./attendees";
  import Availability from "./Availability.svelte";
  import { intervalOf, type Interval } from "./busy";
  import { areComplete, instantsOf, peopleOf, type Form } from "./form";

  let { form = $bindable(), event }: { form: Form; event: CalendarEvent | null } = $props();
  const id = $props.id();
  let known: Known[] = $state.raw([]);
  let chosen = $state(0);
  let isOpen = $state(false);
  let field: HTMLElement;
  const found = $derived(isOpen ? suggest(known, form.typed, form.attendees) : []);
  const wanted = $derived(areComplete(form.times) && (instantsOf(form.times).map(Number) as Interval));

  async function loadPeople() {
    const loaded = await account().then(
      ({ sent }) => people(sent),
      () => null,
    );
    known = loaded?.list ?? [];
  }

  function put(person: Known) {
    addAttendees(form, addressesOf(person));
    form.typed = "";
  }

  function press(key: KeyboardEvent) {
    if (isForIme(key) || key.ctrlKey || key.metaKey) return;
    if (key.key === "Escape" && found.length > 0) isOpen = false;
    else if (found.length > 0 && (key.key === "ArrowDown" || key.key === "ArrowUp"))
      chosen = (chosen + (key.key === "ArrowDown" ? 1 : found.length - 1)) % found.length;
    else if (key.key !== "Enter") return;
    else if (found[chosen]) put(found[chosen]);
    else takeTyped(form);
    key.preventDefault();
  }

  function leave() {
    isOpen = false;
    afterPress(() => takeTyped(form));
  }

  function remove(index: number) {
    form.attendees.splice(index, 1);
    field.querySelector("input")?.focus();
  }
</script>

<div class="field" bind:this={field}>
  <TextField
    label={t("calendar.attendees")}
    placeholder={t("calendar.addAttendee")}
    bind:value={form.typed}
    role="combobox"
    autocomplete="off"
    autocapitalize="off"
    spellcheck="false"
    inputmode="email"
    aria-autocomplete="list"
    aria-expanded={found.length > 0}
    aria-controls={id}
    aria-activedescendant={found.length > 0 ? `${id}-${chosen}` : undefined}
    onfocus={loadPeople}
    oninput={() => ([chosen, isOpen] = [0, true])}
    onkeydown={press}
    onblur={leave}
  />
  <ul {id} role="listbox" aria-label={t("calendar.suggestions")} hidden={found.length === 0}>
    {#each found as person, index (person)}
      <!-- svelte-ignore a11y_click_events_have_key_events -->
      <li
        id="{id}-{index}"
        role="option"
        aria-selected={index === chosen}
        onpointerdown={(pointer) => pointer.preventDefault()}
        onclick={() => put(person)}
      >
        {person.name || person.email}
        {#if person.name}<small>{person.email}</small>{/if}
      </li>
    {/each}
  </ul>
</div>
{#if form.attendees.length > 0}
  <ul class="attendees">
    {#each form.attendees as attendee, index (attendee)}
      {@const { email, name, isOptional } = attendee}
      {@const stored = peopleOf(event).find((person) => isSame(person.email ?? "", email))}
      <li>
        <Person person={{ ...stored, email, name, roles: { optional: isOptional } }} />
        <IconButton
          label={t("calendar.makeOptional", { name: name || email })}
          aria-pressed={isOptional}
          onclick={() => (attendee.isOptional = !isOptional)}><UserRoundMinus size={16} /></IconButton
        >
        <IconButton label={t("calendar.remove", { name: name || email })} onclick={() => remove(index)}>
          <X size={16} />
        </IconButton>
        {#if wanted && index < AVAILABILITIES_MAX}
          <div class="busy">
            <Availability {email} {wanted} own={event && stored ? intervalOf(event) : undefined} />
          </div>
        {/if}
      </li>
    {/each}
  </ul>
{/if}

<style>
  .field {
    position: relative;
  }
  [role="listbox"] {
    position: absolute;
    inset-inline: 0;
    z-index: 1;
    padding: var(--space-1);
    border-radius: var(--radius);
    background: var(--raised);
    box-shadow: var(--shadow);
  }
  [role="option"] {
    padding: var(--space-2);
    overflow: hidden;
    border-radius: var(--radius-s);
    text-overflow: ellipsis;
    white-space: nowrap;
    cursor: pointer;
  }
  [aria-selected="true"] {
    background: var(--selected);
  }
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  .attendees {
    display: grid;
    gap: var(--space-2);
  }
  .attendees li {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto auto;
    align-items: center;
  }
  .busy {
    grid-column: 1 / -1;
    padding-inline-start: 26px;
  }
</style>
