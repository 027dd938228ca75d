<!-- The step that brings the calendar into line with a message: add, update, cancel, record an answer, reschedule. -->
<script lang="ts">
  import TriangleAlert from "@lucide/svelte/icons/triangle-exclamation-point";
  import { calendars } from "../calendar/calendars.svelte";
  import { t as calendarText } from "../calendar/text";
  import type { CalendarEvent } from "../calendar/types";
  import { jmap, JmapError, type Id } from "../jmap/client";
  import Button from "../ui/Button.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { attendeeOptions, calendarOptions } from "./choices";
  import type { Invitation } from "./invitation";
  import { t } from "./text";
  import { apply, type Choice, type Verdict } from "./verdict";

  interface Props {
    emailId: Id;
    invitation: Invitation;
    verdict: Verdict;
    stored?: CalendarEvent;
    ondone: () => Promise<void>;
  }
  let { emailId, invitation, verdict, stored, ondone }: Props = $props();
  let isBusy = $state(false);
  let picked = $state<string>();

  const step = $derived(verdict.step!);
  const options = $derived.by(() => {
    if (step === "add") return calendarOptions(calendars.writable, jmap.ownAccount);
    return step === "record" ? attendeeOptions(invitation, stored) : [];
  });
  const value = $derived((options.find(([value]) => value === picked) ?? options.at(0))?.[0] ?? "");
  const choice = $derived(value ? { [step === "add" ? "calendarId" : "attendee"]: value } : {});
  const isFromAttendee = $derived(step === "record" || step === "reschedule");

  function errorText({ type }: JmapError): string {
    if (type === "overQuota") return calendarText("calendar.error.quota");
    if (type === "forbidden") return calendarText("calendar.error.forbidden");
    return t(type === "invitationMismatch" ? "invitation.step.outdated" : "invitation.step.failed");
  }

  async function take(choice: Choice) {
    if (isBusy) return;
    isBusy = true;
    // The step may end before its response arrives, when the calendar's change is pushed.
    const finish = ondone;
    try {
      await apply(emailId, choice);
      if (choice.decline) showToast(t("invitation.proposalDeclined"));
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      showToast(errorText(error), { kind: "error", seconds: 10 });
    } finally {
      await finish();
      isBusy = false;
    }
  }
</script>

<div class="step">
  <!-- A new event replaces nothing, and a ticket has no organiser who could have sent it. -->
  {#if !verdict.isSenderTrusted && step !== "add"}
    <p class="warning" role="note">
      <TriangleAlert size={16} />
      {t(isFromAttendee ? "invitation.untrusted.attendee" : "invitation.untrusted.organizer")}
    </p>
  {/if}
  <div class="controls">
    {#if options.length > 1}
      <SelectField
        label={t(step === "add" ? "invitation.choice.calendar" : "invitation.choice.attendee")}
        {options}
        bind:value={() => value, (chosen) => (picked = chosen)}
      />
    {/if}
    <Button aria-disabled={isBusy} onclick={() => take(choice)}>{t(`invitation.step.${step}`)}</Button>
    {#if step === "reschedule"}
      <Button aria-disabled={isBusy} onclick={() => take({ decline: true })}>
        {t("invitation.step.decline")}
      </Button>
    {/if}
  </div>
  {#if step === "reschedule"}<p class="hint">{t("invitation.rescheduling")}</p>{/if}
</div>

<style>
  .step {
    margin-block-start: var(--space-2);
  }
  p {
    font-size: var(--text-s);
  }
  .warning {
    display: flex;
    gap: var(--space-2);
    margin-block-end: var(--space-2);
    color: var(--danger);
  }
  .warning > :global(svg) {
    flex: none;
    height: 1lh;
  }
  .controls {
    display: flex;
    flex-wrap: wrap;
    align-items: end;
    gap: var(--space-2);
  }
  .hint {
    margin-block-start: var(--space-1);
    color: var(--ink-2);
  }
  @media (width < 480px) {
    .controls > :global(*) {
      flex-grow: 1;
    }
  }
  @media print {
    .step {
      display: none;
    }
  }
</style>
