<!-- Attendees with their answers and busy times, and a field with suggestions. -->
<script lang="ts">
  import UserRoundMinus from "@lucide/svelte/icons/user-round-minus";
  import X from "@lucide/svelte/icons/x";
  import { isSame } from "../../compose/address";
  import { withColleagues } from "../../compose/colleagues.svelte";
  import PersonField from "../../compose/PersonField.svelte";
  import { addressesOf, people, suggest, type Person as Known } from "../../compose/people";
  import { account } from "../../compose/account";
  import { afterPress } from "../../ui/afterPress";
  import IconButton from "../../ui/IconButton.svelte";
  import { AVAILABILITIES_MAX } from "../limits";
  import Person from "../Person.svelte";
  import { t } from "../text";
  import type { CalendarEvent } from "../types";
  import { addAttendees, nameAttendees, takeTyped } from "./attendees";
  import Availability from "./Availability.svelte";
  import { intervalOf, type Interval } from "./busy";
  import { areComplete, instantsOf, peopleOf, type Form } from "./form";

  let { form = $bindable(), event }: { form: Form; event: CalendarEvent | null } = $props();
  let known: Known[] = $state.raw([]);
  let field: HTMLElement;
  const wanted = $derived(areComplete(form.times) && (instantsOf(form.times).map(Number) as Interval));

  $effect(() => void nameAttendees(form, event, known));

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

  function remove(index: number) {
    form.attendees.splice(index, 1);
    field.querySelector("input")?.focus();
  }
</script>

<div bind:this={field}>
  <PersonField
    label={t("calendar.attendees")}
    placeholder={t("calendar.addAttendee")}
    bind:value={form.typed}
    suggestions={suggest(withColleagues(known), form.typed, form.attendees)}
    choose={put}
    enter={() => takeTyped(form)}
    leave={() => afterPress(() => takeTyped(form))}
    onfocus={loadPeople}
  />
</div>
{#if form.attendees.length > 0}
  <ul class="attendees">
    {#each form.attendees as attendee, index (attendee)}
      {const { email, name, isOptional } = $derived(attendee)}
      {const stored = $derived(peopleOf(event).find((person) => isSame(person.email ?? "", email)))}
      <li>
        <Person person={{ ...stored, email, name, roles: { optional: isOptional } }} />
        <IconButton
          label={t("calendar.makeOptional", { name: name || email })}
          aria-pressed={isOptional}
          onclick={() => (attendee.isOptional = !isOptional)}
        >
          <UserRoundMinus size={16} />
        </IconButton>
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
