<!-- The event that came with a message: what, when, where and who, and the answers to an invitation. -->
<script lang="ts">
  import CalendarDays from "@lucide/svelte/icons/calendar-days";
  import { whileSending } from "../compose/outgoing";
  import { JmapError, type EmailSummary } from "../jmap/client";
  import { emails } from "../mail/emails.svelte";
  import { isMe, nameOf } from "../mail/people";
  import { isSharedSender } from "../sharing/composing";
  import { listOf, mediumDay, t, timeRange, weekdayName, type Key } from "../text";
  import Button from "../ui/Button.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import {
    dateOf,
    isDay,
    weekdaysOf,
    type Answer,
    type Invitation,
    type Person,
    type Recurrence,
  } from "./invitation";
  import { answerOf, respond } from "./respond";

  interface Props {
    email: EmailSummary;
    invitation: Invitation;
    /** It is in an attached message, which cannot keep an answer. */
    isAttached: boolean;
  }
  let { email, invitation, isAttached }: Props = $props();
  const PEOPLE_MAX = 12;
  const BUTTONS: [Answer, Key][] = [
    ["ACCEPTED", "invitation.accept"],
    ["TENTATIVE", "invitation.maybe"],
    ["DECLINED", "invitation.decline"],
  ];
  const answer = $derived(answerOf(emails.get(email.id) ?? email));
  let isSending = $state(false);
  const { summary, location, start, end, repeats, organizer, unknownZone } = $derived(invitation);
  const FREQUENCIES = ["DAILY", "WEEKLY", "MONTHLY", "YEARLY"] as const;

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
    return t(`invitation.reply.${known}` as Key, { name: nameOf(people[0]) });
  }

  function peopleOf({ people }: Invitation, organizer: Person): string {
    const others = people.filter(({ email }) => email.toLowerCase() !== organizer.email.toLowerCase());
    const names = others.slice(0, PEOPLE_MAX).map((each) => (isMe(each) ? t("reader.toMe") : nameOf(each)));
    if (others.length > PEOPLE_MAX) names.push("…");
    const from = t("invitation.organizer", { name: nameOf(organizer) });
    return names.length > 0 ? `${from} · ${t("reader.to", { names: listOf(names) })}` : from;
  }

  const mayAnswer = ({ method, organizer }: Invitation) =>
    !isAttached &&
    method === "REQUEST" &&
    organizer !== null &&
    !isMe(organizer) &&
    !isSharedSender(organizer);

  async function send(invitation: Invitation, chosen: Answer) {
    isSending = true;
    try {
      await whileSending(() => respond(emails.get(email.id) ?? email, invitation, chosen));
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      showToast(t("invitation.failed"), { kind: "error" });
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
    <p>{timeRange(dateOf(start), dateOf(end), isDay(start))}{repeats ? ` · ${seriesOf(repeats)}` : ""}</p>
    {#if unknownZone}<p class="zone" role="note">{t("invitation.unknownZone", { zone: unknownZone })}</p>{/if}
    {#if location}<p dir="auto">{location}</p>{/if}
    {#if organizer && invitation.method !== "REPLY"}
      <p class="people" dir="auto">{peopleOf(invitation, organizer)}</p>
    {/if}
    {#if mayAnswer(invitation)}
      <div class="answers" role="group" aria-label={t("invitation.label")}>
        {#each BUTTONS as [chosen, label] (chosen)}
          <Button
            kind={answer === chosen ? "primary" : "plain"}
            aria-pressed={answer === chosen}
            disabled={isSending}
            onclick={() => send(invitation, chosen)}>{t(label)}</Button
          >
        {/each}
      </div>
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
  div {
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
  @media print {
    .answers {
      display: none;
    }
  }
</style>
