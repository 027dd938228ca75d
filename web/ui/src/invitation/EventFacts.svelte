<!-- What a message says about its event: what, when, where and who. -->
<script lang="ts">
  import { withCall } from "../calendar/calls";
  import Description from "../calendar/Description.svelte";
  import WebLinks from "../calendar/WebLinks.svelte";
  import type { EmailSummary } from "../jmap/client";
  import { authorOf } from "../mail/people";
  import { visible } from "../text";
  import { headline, peopleText, seriesText, startText, timesText } from "./format";
  import FurtherDates from "./FurtherDates.svelte";
  import type { Invitation } from "./invitation";
  import { t } from "./text";

  interface Props {
    email: EmailSummary;
    invitation: Invitation;
    /** The calendar does not contradict a cancellation. */
    isGone: boolean;
  }
  let { email, invitation, isGone }: Props = $props();
  /** A longer description is folded: most repeat the message's text. */
  const UNFOLDED_CHARACTERS_MAX = 240;
  const UNFOLDED_LINES_MAX = 4;

  const { method, summary, location, start, repeats, recurrenceId, unknownZone } = $derived(invitation);
  const { organizer, people, comment } = $derived(invitation);
  const notice = $derived(headline(invitation, authorOf(email), isGone));
  const times = $derived(timesText(invitation));
  /** An answer or a proposal repeats what the organiser has written. */
  const isResponse = $derived(["REPLY", "COUNTER", "DECLINECOUNTER"].includes(method));
  const description = $derived(invitation.description?.trim() ?? "");
  const links = $derived(withCall(invitation.links ?? [], [location, description]));
  const isLong = $derived(
    description.length > UNFOLDED_CHARACTERS_MAX || description.split("\n").length > UNFOLDED_LINES_MAX,
  );
</script>

{#if notice}<p class="notice">{notice}</p>{/if}
{#if comment}<blockquote><Description text={comment} /></blockquote>{/if}
<h3 class={{ cancelled: method === "CANCEL" && isGone }} dir="auto">
  {visible(summary) || t("mail.noSubject")}
</h3>
<p class="times">{method === "COUNTER" ? t("invitation.proposed", { time: times }) : times}</p>
{#if repeats}<p>{seriesText(start, repeats)}</p>{/if}
{#if recurrenceId === start}
  <p class="small">{t("invitation.occurrence")}</p>
{:else if recurrenceId}
  <p class="small">{t("invitation.movedOccurrence", { original: startText(recurrenceId) })}</p>
{/if}
{#if unknownZone}<p class="zone" role="note">{t("invitation.unknownZone", { zone: unknownZone })}</p>{/if}
{#if location}<Description text={location} />{/if}
{#if organizer && !isResponse}<p class="small" dir="auto">{peopleText(organizer, people)}</p>{/if}
<FurtherDates {invitation} received={new Date(email.receivedAt)} />
{#if links.length > 0 && !isResponse && method !== "CANCEL"}<div><WebLinks {links} /></div>{/if}
{#if isLong}
  <details>
    <summary>{t("invitation.description")}</summary>
    <Description text={description} />
  </details>
{:else if description}
  <div><Description text={description} /></div>
{/if}

<style>
  h3 {
    font-size: var(--text-m);
    font-weight: 600;
  }
  .cancelled {
    text-decoration: line-through;
  }
  .times {
    text-wrap: balance;
  }
  .notice {
    font-weight: 600;
  }
  blockquote {
    margin: var(--space-1) 0 var(--space-2);
    padding-inline-start: var(--space-3);
    border-inline-start: 3px solid var(--line-strong);
  }
  .small {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  .zone {
    margin-block: var(--space-1);
    padding: var(--space-1) var(--space-2);
    border-radius: var(--radius-s);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  div {
    margin-block-start: var(--space-2);
  }
  summary {
    width: fit-content;
    margin-block-start: var(--space-1);
    padding-block: var(--space-1);
    color: var(--accent-ink);
    font-size: var(--text-s);
    cursor: pointer;
  }
</style>
