<!-- The event that came with a message: what, when, where and who, and the answers to an invitation. -->
<script lang="ts">
  import CalendarDays from "@lucide/svelte/icons/calendar-days";
  import { untrack } from "svelte";
  import { t as senderText } from "../compose/senderText";
  import { onEventChanges } from "../calendar/calendars.svelte";
  import { titleOf } from "../calendar/format";
  import type { EventSummary } from "../calendar/types";
  import { displayZone } from "../calendar/zone";
  import { whileSending } from "../compose/outgoing";
  import { JmapError, type EmailSummary } from "../jmap/client";
  import { emails } from "../mail/emails.svelte";
  import { isMe, nameOf } from "../mail/people";
  import { isSharedSender } from "../sharing/composing";
  import { listOf, mediumDay, timeRange, weekdayName } from "../text";
  import Button from "../ui/Button.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import DayEntries from "./DayEntries.svelte";
  import {
    dateOf,
    isDay,
    weekdaysOf,
    type Answer,
    type Invitation,
    type Person,
    type Recurrence,
  } from "./invitation";
  import { answerOf } from "./keywords";
  import LinkedText from "./LinkedText.svelte";
  import { findResponder, respond } from "./respond";
  import type { Responder } from "./responder";
  import { readSchedule, usesCalendar, type Schedule } from "./schedule";
  import { t, type TextKey } from "./text";

  interface Props {
    email: EmailSummary;
    invitation: Invitation;
    /** It is in an attached message, which cannot keep an answer. */
    isAttached: boolean;
  }
  let { email, invitation, isAttached }: Props = $props();
  const PEOPLE_MAX = 12;
  const BUTTONS: [Answer, TextKey][] = [
    ["ACCEPTED", "invitation.accept"],
    ["TENTATIVE", "invitation.maybe"],
    ["DECLINED", "invitation.decline"],
  ];
  /** A longer description is folded: most repeat the message's text. */
  const UNFOLDED_CHARACTERS_MAX = 240;
  const UNFOLDED_LINES_MAX = 4;
  let schedule = $state.raw<Schedule>();
  let responder = $state.raw<Responder>();
  const emailId = $derived(email.id);
  const answer = $derived(
    schedule?.answer === undefined ? answerOf(emails.get(emailId) ?? email) : schedule.answer,
  );
  const description = $derived(invitation.description?.trim() ?? "");
  const isLong = $derived(
    description.length > UNFOLDED_CHARACTERS_MAX || description.split("\n").length > UNFOLDED_LINES_MAX,
  );
  let isSending = $state(false);
  /** The answer that waits for consent, because the message would change the stored event. */
  let pending = $state<Answer>();
  const { summary, location, start, end, repeats, organizer, unknownZone } = $derived(invitation);
  const FREQUENCIES = ["DAILY", "WEEKLY", "MONTHLY", "YEARLY"] as const;
  const zone = $derived(start.endsWith("Z") ? displayZone() : undefined);
  let reads = 0;

  /** The card is complete without the calendar, so a failure keeps what is shown. */
  async function refresh(invitation: Invitation) {
    const read = ++reads;
    const found = usesCalendar() ? await readSchedule(invitation).catch(() => schedule) : undefined;
    if (read === reads) schedule = found;
  }

  $effect(() => {
    const [id, shown] = [emailId, invitation];
    let isCurrent = true;
    schedule = responder = pending = undefined;
    untrack(() => {
      void refresh(shown);
      if (!mayAnswer(shown)) return;
      findResponder(id, shown).then(
        (found) => isCurrent && (responder = found),
        () => undefined,
      );
    });
    const stop = onEventChanges(() => void refresh(shown));
    return () => {
      isCurrent = false;
      stop();
    };
  });

  function seriesOf({ frequency, interval, days = [], count, until }: Recurrence): string {
    const rhythm = FREQUENCIES.find((each) => each === frequency && interval === 1) ?? "repeats";
    const parts = [t(`invitation.${rhythm}`), listOf(weekdaysOf(start, days).map(weekdayName))];
    if (count) parts.push(t("invitation.count", { count }));
    if (until) parts.push(t("invitation.until", { day: mediumDay(dateOf(until)) }));
    return parts.filter(Boolean).join(" · ");
  }

  /** What the message is about, in words. */
  function notice({ method, people }: Invitation): string {
    if (method === "CANCEL") return t("invitation.cancelled");
    if (method !== "REPLY" || !people[0]) return "";
    const [{ status }] = people;
    const known = ["ACCEPTED", "TENTATIVE", "DECLINED"].includes(status) ? status : "other";
    return t(`invitation.reply.${known}` as TextKey, { name: nameOf(people[0]) });
  }

  function peopleOf({ people }: Invitation, organizer: Person): string {
    const others = people.filter(({ email }) => email.toLowerCase() !== organizer.email.toLowerCase());
    const names = others.slice(0, PEOPLE_MAX).map((each) => (isMe(each) ? t("reader.toMe") : nameOf(each)));
    if (others.length > PEOPLE_MAX) names.push("…");
    const from = t("invitation.organizer", { name: nameOf(organizer) });
    return names.length > 0 ? `${from} · ${t("reader.to", { names: listOf(names) })}` : from;
  }

  function lineOf(event: EventSummary): string {
    // Whole days end at the midnight after the last one.
    const end = new Date(Date.parse(event.utcEnd) - Number(event.showWithoutTime));
    return `${titleOf(event)} · ${timeRange(new Date(event.utcStart), end, event.showWithoutTime, displayZone())}`;
  }

  const mayAnswer = ({ method, organizer }: Invitation) =>
    !isAttached &&
    method === "REQUEST" &&
    organizer !== null &&
    !isMe(organizer) &&
    !isSharedSender(organizer);

  async function send(invitation: Invitation, chosen: Answer, replace = false) {
    if (isSending) return;
    isSending = true;
    try {
      await whileSending(() => respond(emails.get(email.id) ?? email, invitation, chosen, replace));
      pending = undefined;
      await refresh(invitation);
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      pending = error.type === "invitationChanged" ? chosen : undefined;
      if (pending) return await refresh(invitation);
      if (error.type === "foreignMask")
        return void showToast(senderText("sender.foreignMask"), { kind: "error", seconds: 20 });
      const key = error.type === "invitationMismatch" ? "invitation.mismatch" : "invitation.failed";
      showToast(t(key), { kind: "error", seconds: 10 });
    } finally {
      isSending = false;
    }
  }
</script>

<section aria-label={t("invitation.label")}>
  <CalendarDays size={22} />
  <div>
    {#if notice(invitation)}<p class="notice">{notice(invitation)}</p>{/if}
    <h3 class:cancelled={invitation.method === "CANCEL"} dir="auto">{summary || t("mail.noSubject")}</h3>
    <p>
      {timeRange(dateOf(start), dateOf(end), isDay(start), zone)}{repeats ? ` · ${seriesOf(repeats)}` : ""}
    </p>
    {#if unknownZone}<p class="zone" role="note">{t("invitation.unknownZone", { zone: unknownZone })}</p>{/if}
    {#if location}<p dir="auto"><LinkedText text={location} /></p>{/if}
    {#if organizer && invitation.method !== "REPLY"}
      <p class="people" dir="auto">{peopleOf(invitation, organizer)}</p>
    {/if}
    {#if isLong}
      <details>
        <summary>{t("invitation.description")}</summary>
        <p class="description" dir="auto"><LinkedText text={description} /></p>
      </details>
    {:else if description}
      <p class="description" dir="auto"><LinkedText text={description} /></p>
    {/if}
    {#if mayAnswer(invitation) && !responder?.isOrganizer}
      <div class="answers" role="group" aria-label={t("invitation.label")}>
        {#each BUTTONS as [chosen, label] (chosen)}
          <Button
            kind={answer === chosen ? "primary" : "plain"}
            aria-pressed={answer === chosen}
            aria-disabled={isSending}
            onclick={() => send(invitation, chosen)}>{t(label)}</Button
          >
        {/each}
      </div>
      {#if pending}
        {@const [chosen, stored] = [pending, schedule?.stored]}
        <div class="zone" role="alert">
          <p>{t("invitation.changed")}</p>
          {#if stored}
            <p dir="auto">{t("invitation.stored", { event: lineOf(stored) })}</p>
          {/if}
          <Button aria-disabled={isSending} onclick={() => send(invitation, chosen, true)}
            >{t("invitation.replace")}</Button
          >
        </div>
      {/if}
      <p class="from">{responder ? t("invitation.from", { address: responder.email }) : ""}</p>
    {/if}
    {#if schedule}
      {#if invitation.method === "REQUEST" || invitation.method === "PUBLISH"}
        <DayEntries entries={schedule.entries} />
      {/if}
      <a class="calendar" href="#/calendar/day/{schedule.day}">{t("invitation.open")}</a>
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
  section > div {
    flex: 1;
    min-width: 0;
  }
  h3 {
    font-size: var(--text-m);
    font-weight: 600;
    overflow-wrap: anywhere;
  }
  .cancelled {
    text-decoration: line-through;
  }
  p {
    overflow-wrap: anywhere;
  }
  .notice {
    font-weight: 600;
  }
  .zone {
    margin-block: var(--space-1);
    padding: var(--space-1) var(--space-2);
    border-radius: var(--radius-s);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  .description {
    margin-block-start: var(--space-2);
    white-space: pre-wrap;
  }
  summary,
  .calendar {
    display: block;
    width: fit-content;
    margin-block-start: var(--space-1);
    padding-block: var(--space-1);
    color: var(--accent-ink);
    font-size: var(--text-s);
    cursor: pointer;
  }
  summary {
    display: list-item;
  }
  .from {
    min-height: 1lh;
    margin-block-start: var(--space-1);
  }
  .from,
  .people {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  .answers {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    margin-block-start: var(--space-3);
  }
  @media (width < 480px) {
    section > :global(svg) {
      display: none;
    }
  }
  @media print {
    .answers,
    .from,
    .calendar {
      display: none;
    }
  }
</style>
