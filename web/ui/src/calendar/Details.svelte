<!-- All about one event, kept current; an invitee answers here. -->
<script lang="ts">
  import Bell from "@lucide/svelte/icons/bell";
  import Clock from "@lucide/svelte/icons/clock";
  import LinkIcon from "@lucide/svelte/icons/link";
  import MapPin from "@lucide/svelte/icons/map-pin";
  import Repeat from "@lucide/svelte/icons/repeat";
  import Text from "@lucide/svelte/icons/text-align-start";
  import Users from "@lucide/svelte/icons/users";
  import Video from "@lucide/svelte/icons/video";
  import { onMount, untrack } from "svelte";
  import { visible } from "../text";
  import Button from "../ui/Button.svelte";
  import Dialog from "../ui/Dialog.svelte";
  import { answer, edit, mayChange, remove } from "./actions";
  import { calendars, keyOf, onEventChanges } from "./calendars.svelte";
  import { withCall } from "./calls";
  import { dayOf } from "./days";
  import Description from "./Description.svelte";
  import { dialogs, refocus } from "./dialogs.svelte";
  import { reminderText } from "./editor/alerts";
  import { formOf, peopleOf } from "./editor/form";
  import { repetitionText } from "./editor/repetition";
  import { entryOf } from "./entries";
  import { clockText, spanText, zoneText } from "./format";
  import Person from "./Person.svelte";
  import { details } from "./server";
  import { t, type TextKey } from "./text";
  import type { CalendarEvent, EventSummary } from "./types";
  import WebLinks from "./WebLinks.svelte";

  let { summary: given }: { summary: EventSummary } = $props();
  const summary = untrack(() => given);
  const ANSWERS = ["accepted", "tentative", "declined"] as const;
  let event: CalendarEvent | undefined = $state.raw();
  let failure: TextKey | null = $state(null);
  let isBusy = $state(false);
  let latest = 0;
  const entry = $derived(entryOf(event ?? summary));
  const form = $derived(event && formOf(event));
  const isChangeable = $derived(failure !== "calendar.gone" && (event ? mayChange(event) : summary.mayEdit));
  const people = $derived(
    peopleOf(event ?? null).sort((a, b) => Number(!a.roles.owner) - Number(!b.roles.owner)),
  );
  const links = $derived(form ? withCall(event?.webLinks ?? [], [form.place, form.description]) : []);
  /** Servers write times in UTC without meaning a place. */
  const zone = $derived(/^(Etc\/)?(UTC|GMT)$/.test(event?.timeZone ?? "") ? null : event?.timeZone);
  const start = $derived((event?.baseEventId ? null : event?.firstOccurrence?.start) ?? event?.start);
  const marks = $derived([
    visible(calendars.of(event ?? summary)?.name ?? ""),
    entry.event?.status === "cancelled" && t("calendar.cancelled"),
    entry.event?.status === "tentative" && t("calendar.tentative"),
    form?.isPrivate && t("calendar.private"),
    form && !form.isBusy && t("calendar.free"),
  ]);

  async function load() {
    const request = ++latest;
    const found = await details(summary).catch(() => null);
    if (request !== latest) return;
    event = found ?? event;
    failure = found ? null : found === null ? "calendar.error.load" : "calendar.gone";
  }
  onMount(() => {
    void load();
    return onEventChanges(load);
  });

  async function run(action: () => Promise<void>) {
    if (isBusy) return;
    isBusy = true;
    await action().finally(() => (isBusy = false));
  }

  function close() {
    dialogs.shown = null;
    void refocus(keyOf(summary));
  }
</script>

{#snippet actions()}
  <Button kind="danger" onclick={() => run(() => remove(summary))}>{t("action.delete")}</Button>
  <Button kind="primary" onclick={() => run(() => edit(summary))}>{t("calendar.edit")}</Button>
{/snippet}

<div class="details">
  <Dialog title={entry.title} {close} actions={isChangeable ? actions : undefined}>
    <div class="facts" aria-busy={!event && !failure}>
      <Clock size={18} />
      <p>
        {spanText(entry)}
        {#if start && zone && !entry.isAllDay && start !== entry.start}
          <small>{clockText(start)} · {zoneText(zone)}</small>
        {/if}
      </p>
      {#if event && form}
        {#if form.repetition.frequency !== "none"}
          <Repeat size={18} />
          <p>{repetitionText(form.repetition, dayOf(event.recurrenceId ?? event.start))}</p>
        {/if}
        {#if form.place}<MapPin size={18} /><Description text={form.place} />{/if}
        {#if links.length > 0}
          {#if links[0].isCall}<Video size={18} />{:else}<LinkIcon size={18} />{/if}
          <WebLinks {links} />
        {/if}
        {#if form.description}<Text size={18} /><Description text={form.description} />{/if}
        {#if people.length > 0}
          <Users size={18} />
          <ul aria-label={t("calendar.attendees")}>
            {#each people as person, index (index)}<li><Person {person} /></li>{/each}
          </ul>
        {/if}
        {#if form.reminders.length > 0}
          <Bell size={18} role="img" aria-label={t("calendar.reminders")} />
          <p>{form.reminders.map((reminder) => reminderText(reminder, entry.isAllDay)).join(" · ")}</p>
        {/if}
      {/if}
      <span class="swatch" style:background={entry.color}></span>
      <p><bdi>{marks.filter(Boolean).join(" · ")}</bdi></p>
    </div>
    {#if form?.answer && isChangeable}
      <div class="answers" role="group" aria-label={t("calendar.yourAnswer")}>
        <span>{t("calendar.yourAnswer")}</span>
        {#each ANSWERS as one (one)}
          <Button
            kind={form.answer === one ? "primary" : "plain"}
            aria-pressed={form.answer === one}
            onclick={() => run(() => answer(summary, one).then(load))}
          >
            {t(`calendar.answer.${one}`)}
          </Button>
        {/each}
      </div>
    {/if}
    {#if failure}<p class="failure" role="alert">{t(failure)}</p>{/if}
  </Dialog>
</div>

<style>
  .details {
    display: contents;
  }
  .details :global(h2) {
    max-height: 30dvh;
    overflow: hidden;
    overflow-wrap: anywhere;
  }
  .facts {
    display: grid;
    grid-template-columns: 18px minmax(0, 1fr);
    gap: var(--space-3) var(--space-4);
    overflow-wrap: anywhere;
  }
  .facts > :global(svg) {
    margin-block-start: 2px;
    color: var(--ink-3);
  }
  small {
    display: block;
    color: var(--ink-3);
    font-size: var(--text-s);
  }
  ul {
    display: grid;
    gap: var(--space-2);
  }
  .swatch {
    width: 14px;
    height: 14px;
    margin: 4px 2px;
    border-radius: 4px;
  }
  .answers {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    margin-block-start: var(--space-4);
  }
  .answers span {
    width: 100%;
    color: var(--ink-2);
    font-size: var(--text-s);
    font-weight: 500;
  }
  .failure {
    margin-block-start: var(--space-4);
    color: var(--danger);
  }
</style>
