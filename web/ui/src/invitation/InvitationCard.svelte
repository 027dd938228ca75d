<!-- The event that came with a message, what the calendar has of it, and what the user can do about it. -->
<script lang="ts">
  import CalendarDays from "@lucide/svelte/icons/calendar-days";
  import { untrack } from "svelte";
  import { onEventChanges } from "../calendar/calendars.svelte";
  import type { EmailSummary } from "../jmap/client";
  import { emails } from "../mail/emails.svelte";
  import { isMe } from "../mail/people";
  import { isSharedSender } from "../sharing/composing";
  import Answers from "./Answers.svelte";
  import CalendarStatus from "./CalendarStatus.svelte";
  import { dayOf } from "./conflicts";
  import DayEntries from "./DayEntries.svelte";
  import EventFacts from "./EventFacts.svelte";
  import type { Invitation } from "./invitation";
  import MissingStep from "./MissingStep.svelte";
  import { readSchedule, usesCalendar, type Schedule } from "./schedule";
  import { isCurrent, isGone, statusOf, type Status } from "./status";
  import { t } from "./text";

  interface Props {
    email: EmailSummary;
    invitation: Invitation;
    /** It is in an attached message, which cannot keep an answer. */
    isAttached: boolean;
  }
  let { email, invitation, isAttached }: Props = $props();
  const UNKNOWN: Status = { text: "invitation.status.unknown", tone: "neutral" };
  const METHODS_WITH_DAY = ["REQUEST", "PUBLISH", "COUNTER"];

  let schedule = $state.raw<Schedule>();
  let hasFailed = $state(false);
  let statusElement = $state<HTMLElement>();
  let reads = 0;

  const emailId = $derived(email.id);
  /** With its present keywords. */
  const message = $derived(emails.get(emailId) ?? email);
  const { method, organizer } = $derived(invitation);
  const known = $derived(schedule ?? {});
  const status = $derived(hasFailed ? UNKNOWN : statusOf(invitation, known));
  const isOpen = $derived(isCurrent(invitation, known));
  const mayAnswer = $derived(
    !isAttached && method === "REQUEST" && organizer && !isMe(organizer) && !isSharedSender(organizer),
  );

  async function refresh() {
    if (!usesCalendar()) return;
    const read = ++reads;
    const found = await readSchedule(isAttached ? null : emailId, invitation).catch(() => undefined);
    if (read !== reads) return;
    schedule = found;
    hasFailed = !found;
  }

  /** The button that had the focus is gone after its step. */
  async function showOutcome() {
    await refresh();
    statusElement?.focus();
  }

  $effect(() => {
    void [emailId, invitation];
    schedule = undefined;
    hasFailed = false;
    untrack(() => void refresh());
    return onEventChanges(() => void refresh());
  });
</script>

<section aria-label={t("invitation.label")}>
  <CalendarDays size={22} />
  <div class="content">
    <EventFacts {email} {invitation} isGone={schedule ? isGone(schedule) : !usesCalendar()} />
    <div class="status" tabindex="-1" aria-live="polite" bind:this={statusElement}>
      {#if status}<CalendarStatus {status} stored={schedule?.stored} />{/if}
    </div>
    {#if schedule?.verdict?.step}
      {const verdict = $derived(schedule.verdict)}
      {const stored = $derived(schedule.stored)}
      <MissingStep {emailId} {invitation} {verdict} {stored} ondone={showOutcome} />
    {/if}
    {#if mayAnswer && isOpen && schedule?.verdict?.step !== "add"}
      {#key emailId}<Answers email={message} {invitation} {schedule} ondone={refresh} />{/key}
    {/if}
    {#if schedule && isOpen && METHODS_WITH_DAY.includes(method)}
      <DayEntries entries={schedule.entries} />
    {/if}
    {#if schedule?.stored}
      <a href="#/calendar/day/{dayOf(new Date(schedule.stored.utcStart))}">{t("invitation.open")}</a>
    {/if}
  </div>
</section>

<style>
  section {
    display: flex;
    gap: var(--space-3);
    margin: 0 var(--space-4) var(--space-4);
    padding: var(--space-3) var(--space-4);
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--surface-2);
  }
  section > :global(svg) {
    flex: none;
    margin-block-start: 1px;
    color: var(--accent-ink);
  }
  .content {
    flex: 1;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  .status {
    outline: none;
  }
  a {
    display: block;
    width: fit-content;
    margin-block-start: var(--space-1);
    padding-block: var(--space-1);
    color: var(--accent-ink);
    font-size: var(--text-s);
  }
  @media (width < 480px) {
    section > :global(svg) {
      display: none;
    }
  }
  @media print {
    .status,
    a {
      display: none;
    }
  }
</style>
