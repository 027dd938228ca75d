<!-- The form of a new or changed event, whole or as a quick entry. After an error it stays open, and closing it can be undone. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { jmap, type JmapError } from "../../jmap/client";
  import { route } from "../../mail/route.svelte";
  import Button from "../../ui/Button.svelte";
  import Dialog from "../../ui/Dialog.svelte";
  import SelectField from "../../ui/SelectField.svelte";
  import TextArea from "../../ui/TextArea.svelte";
  import TextField from "../../ui/TextField.svelte";
  import { showToast, type ToastOptions } from "../../ui/toasts.svelte";
  import { save } from "../actions";
  import { calendars, keyOf } from "../calendars.svelte";
  import { isDay } from "../days";
  import { editableText } from "../description";
  import { dialogs, refocus, type Editing } from "../dialogs.svelte";
  import { titleOf } from "../format";
  import { goTo } from "../navigation";
  import { isOccurrence, isUnsure, reasonOf } from "../saving";
  import { t } from "../text";
  import type { Calendar } from "../types";
  import { defaultReminders } from "./alerts";
  import AttendeeFields from "./AttendeeFields.svelte";
  import { nameAttendees, takeTyped } from "./attendees";
  import { keepBeside } from "./beside";
  import Check from "./Check.svelte";
  import { problemOf, ruleDayOf } from "./form";
  import { changesRule, isEqual } from "./patch";
  import ReminderFields from "./ReminderFields.svelte";
  import { NONE } from "./repetition";
  import RepetitionFields from "./RepetitionFields.svelte";
  import TimeFields from "./TimeFields.svelte";

  const editing: Editing = untrack(() => dialogs.editing!);
  const { event, initial } = editing;
  let form = $state(editing.form);
  const id = $props.id();
  /** An invitee changes only what concerns the own copy. */
  const isInvitee = event !== null && !event.mayEdit;
  let failure: string | null = $state(null);
  /** Saving found that the event no longer exists. */
  let isGone = $state(false);
  let isBusy = $state(false);
  let element: HTMLFormElement;
  const isChanged = $derived(!isEqual(form, initial));
  /** An event cannot move to another account. */
  const account = $derived(event?.accountId ?? editing.triedIn);
  const choices = $derived(calendars.writable.filter((one) => !account || one.accountId === account));
  const isOwn = $derived(form.calendar.accountId === jmap.ownAccount);
  /** Only a calendar's owner sees its private events. What is ticked already stays visible. */
  const offersPrivate = $derived(!isInvitee && (isOwn || form.isPrivate));
  const width = $derived(editing.quick ? "340px" : isInvitee ? "440px" : "820px");
  const isOpen = () => dialogs.editing?.uid === editing.uid;

  /** A description in HTML is replaced by its text only if the user changes that. */
  const description = editableText(initial.description);
  const defaultsNow = () =>
    defaultReminders(
      choices.find((calendar) => keyOf(calendar) === keyOf(form.calendar)),
      form.times.isAllDay,
    );
  let defaults = untrack(defaultsNow);

  // A new event's reminders follow its calendar and "All day" until the user changes them.
  $effect(() => {
    const next = defaultsNow();
    untrack(() => {
      if (!event && !isEqual(next, defaults) && isEqual(form.reminders, defaults))
        form.reminders = structuredClone(next);
      defaults = next;
    });
  });

  $effect(() => {
    const anchor = editing.quick?.anchor;
    element.querySelector<HTMLElement>("input, select")?.focus();
    if (anchor) return keepBeside(element.closest("dialog")!, anchor);
  });

  function nameOf({ accountId, name }: Calendar): string {
    return accountId === jmap.ownAccount ? name : `${name} (${jmap.session.accounts[accountId]?.name})`;
  }

  function chooseCalendar(key: string) {
    const { accountId, id } = choices.find((calendar) => keyOf(calendar) === key)!;
    form.calendar = { accountId, id };
  }

  function leave() {
    if (isOpen()) dialogs.editing = null;
    void refocus(event ? keyOf(event) : undefined);
  }

  function offerReturn(text: string, label: string, options: ToastOptions) {
    const run = () => {
      dialogs.editing = editing;
      if (route().kind !== "calendar") goTo(initial.times.startDay);
    };
    showToast(text, { ...options, action: { label, run } });
  }

  function close() {
    if (isChanged && !isBusy) offerReturn(t("calendar.discarded"), t("ui.undo"), { seconds: 20 });
    leave();
  }

  async function submit(submission: Event) {
    submission.preventDefault();
    if (isBusy) return;
    takeTyped(form);
    const problem = problemOf(form, initial, isGone ? null : event);
    failure = problem && t(problem);
    if (problem) return;
    isBusy = true;
    const { accountId } = form.calendar;
    try {
      await nameAttendees(form, event);
      if (!(await save({ ...$state.snapshot(editing), ...(isGone && { event: null }) }))) return;
      showToast(t("calendar.saved"), { key: "calendar" });
      leave();
    } catch (error) {
      const reason = reasonOf(error);
      if (isUnsure(error)) editing.triedIn = accountId;
      if (event && !isGone && !isInvitee && (error as JmapError).type === "notFound") {
        isGone = true;
        // The series may still exist, and a second one would invite everybody to each date again.
        if (isOccurrence(event) && !changesRule(initial, form)) form.repetition = { ...NONE, days: [] };
      }
      if (isOpen()) failure = reason;
      else offerReturn(reason, t("calendar.edit"), { kind: "error", seconds: 0 });
    } finally {
      isBusy = false;
    }
  }

  function press(key: KeyboardEvent) {
    if (key.key === "Enter" && (key.ctrlKey || key.metaKey) && !dialogs.question) element.requestSubmit();
  }
</script>

<svelte:window onkeydown={press} onbeforeunload={(unload) => isChanged && unload.preventDefault()} />

{#snippet titleField()}
  <TextField label={t("calendar.title")} bind:value={form.title} autocomplete="off" dir="auto" />
{/snippet}

{#snippet calendarField()}
  <SelectField
    label={t("nav.calendar")}
    bind:value={() => keyOf(form.calendar), chooseCalendar}
    options={choices.map((calendar) => [keyOf(calendar), nameOf(calendar)])}
  />
{/snippet}

<div class={[editing.quick ? "quick" : "editor", { beside: editing.quick?.anchor }]}>
  <Dialog title={t(event ? "calendar.edit" : "calendar.new")} {close} {width}>
    <!-- What is typed while it is being saved would be lost. -->
    <form
      {id}
      bind:this={element}
      onsubmit={submit}
      onbeforeinput={(input) => isBusy && input.preventDefault()}
    >
      {#if editing.quick}
        <div class="column wide">
          {@render titleField()}
          <TimeFields bind:times={form.times} isBrief />
          {#if choices.length > 1}{@render calendarField()}{/if}
        </div>
      {:else if isInvitee}
        <p class="wide"><strong><bdi>{titleOf(form)}</bdi></strong><br />{t("calendar.inviteeNote")}</p>
      {:else}
        <div class="wide">{@render titleField()}</div>
        <div class="column">
          <TimeFields bind:times={form.times} />
          <RepetitionFields
            bind:repetition={form.repetition}
            start={ruleDayOf(
              isGone ? null : event,
              (isDay(form.times.startDay) ? form : initial).times.startDay,
            )}
          />
          <ReminderFields bind:reminders={form.reminders} isAllDay={form.times.isAllDay} mayMail={isOwn} />
        </div>
      {/if}
      {#if !editing.quick}
        <div class={["column", { wide: isInvitee }]}>
          {@render calendarField()}
          {#if isInvitee}
            <ReminderFields bind:reminders={form.reminders} isAllDay={form.times.isAllDay} mayMail={isOwn} />
          {:else}
            <TextField label={t("calendar.place")} bind:value={form.place} autocomplete="off" dir="auto" />
            <AttendeeFields bind:form {event} />
            <TextArea
              label={t("calendar.description")}
              bind:value={
                () => (form.description === initial.description ? description : form.description),
                (text) => (form.description = text === description ? initial.description : text)
              }
              rows={3}
              dir="auto"
            />
          {/if}
          <div class="checks">
            <Check label={t("calendar.showBusy")} bind:checked={form.isBusy} />
            {#if offersPrivate}<Check label={t("calendar.private")} bind:checked={form.isPrivate} />{/if}
          </div>
        </div>
      {/if}
    </form>
    {#snippet actions()}
      {#if failure}
        <p class="note failure" role="alert">{failure}</p>
      {:else if !isInvitee && form.attendees.length + initial.attendees.length > 0}
        <p class="note">{t("calendar.notifies")}</p>
      {/if}
      {#if editing.quick}
        <Button onclick={() => (editing.quick = undefined)}>{t("calendar.moreOptions")}</Button>
      {:else}
        <Button onclick={close}>{t("ui.cancel")}</Button>
      {/if}
      <Button kind="primary" type="submit" form={id} aria-disabled={isBusy}>
        {t(isBusy && !dialogs.question ? "calendar.saving" : isGone ? "calendar.saveAsNew" : "calendar.save")}
      </Button>
    {/snippet}
  </Dialog>
</div>

<style>
  .editor,
  .quick {
    display: contents;
  }
  form {
    display: grid;
    grid-template-columns: repeat(2, minmax(0, 1fr));
    gap: var(--space-3) var(--space-6);
  }
  .wide {
    grid-column: 1 / -1;
    overflow-wrap: anywhere;
  }
  .column {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    align-content: start;
    gap: var(--space-3);
  }
  .checks {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-5);
  }
  .note {
    flex: 1 1 260px;
    align-self: center;
    color: var(--ink-3);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .failure {
    color: var(--danger);
  }
  @media (width >= 760px) {
    /* The grid is measured from the left in every direction of writing. */
    .beside :global(dialog) {
      inset: var(--y, 0) auto auto var(--x, 0);
      margin: 0;
    }
    .beside :global(dialog::backdrop) {
      background: none;
      backdrop-filter: none;
    }
  }
  @media (width < 760px) {
    /* Above the keyboard. */
    .quick :global(dialog) {
      margin-block-start: var(--space-4);
    }
    form {
      grid-template-columns: minmax(0, 1fr);
    }
    .editor :global(dialog) {
      min-width: 100vw;
      height: 100dvh;
      max-height: 100dvh;
      margin: 0;
      border-radius: 0;
    }
    .editor :global(:is(.content, .body)) {
      height: 100%;
    }
    .note {
      flex-basis: 100%;
    }
  }
</style>
