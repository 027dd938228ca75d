<!-- Reminders of events, wherever the user is in the page. Each stays until it is closed in any tab or no longer due. -->
<script lang="ts">
  import Bell from "@lucide/svelte/icons/bell";
  import X from "@lucide/svelte/icons/x";
  import { onMount } from "svelte";
  import { jmap } from "../../jmap/client";
  import IconButton from "../../ui/IconButton.svelte";
  import { t } from "../manage/text";
  import { detailsOf, linkTo, titleOf } from "./describe";
  import { NOTIFICATIONS_MAX } from "./limits";
  import { closeNotifications, mayNotify, notify } from "./notify";
  import { claim, forgetOld, isClaimed } from "./once";
  import type { Reminder } from "./schedule";
  import { watchReminders } from "./watch";

  let shown = $state.raw<Reminder[]>([]);

  const nameOf = (how: "page" | "system", { key }: Reminder) => `${jmap.ownAccount} ${how} ${key}`;
  const stillOpen = (reminders: Reminder[]) => reminders.filter((one) => !isClaimed(nameOf("page", one)));

  async function show(due: Reminder[]) {
    // Two calendars may have the same event.
    shown = stillOpen([...new Map(due.map((reminder) => [reminder.key, reminder])).values()]);
    let notified = 0;
    for (const reminder of due) {
      if (
        mayNotify() &&
        (await claim(nameOf("system", reminder), reminder.until)) &&
        notified++ < NOTIFICATIONS_MAX
      )
        notify(reminder).catch(() => undefined);
    }
  }

  function dismiss(reminder: Reminder) {
    void claim(nameOf("page", reminder), reminder.until);
    shown = stillOpen(shown);
    closeNotifications(reminder.key);
  }

  onMount(() => {
    forgetOld(Date.now());
    const stop = watchReminders(show);
    return () => {
      stop();
      closeNotifications();
    };
  });
</script>

<svelte:window onstorage={() => (shown = stillOpen(shown))} />

<section aria-label={t("reminders.title")} aria-live="polite">
  {#each shown as reminder (reminder.key)}
    {const { event } = $derived(reminder)}
    <div>
      <Bell size={18} />
      <a href={linkTo(event)} onclick={() => dismiss(reminder)}>
        <strong><bdi>{titleOf(event)}</bdi></strong>
        <small><bdi>{detailsOf(event)}</bdi></small>
      </a>
      <IconButton label={t("reminders.dismiss", { title: titleOf(event) })} onclick={() => dismiss(reminder)}>
        <X size={17} />
      </IconButton>
    </div>
  {/each}
</section>

<style>
  /* A row of the shell, so that it covers nothing. */
  section {
    grid-area: reminders;
    display: flex;
    flex-wrap: wrap;
    column-gap: var(--space-2);
    max-height: 25dvh;
    margin-inline-end: var(--space-3);
    overflow-y: auto;
  }
  div {
    flex: 1 1 300px;
    min-width: 0;
    margin-block-end: var(--space-2);
    border-radius: var(--radius);
    background: var(--selected);
    display: flex;
    align-items: center;
    gap: var(--space-3);
    padding-block: 2px;
    padding-inline: var(--space-4) var(--space-2);
  }
  div > :global(svg) {
    flex: none;
    color: var(--accent-ink);
  }
  a {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: var(--space-3);
    flex: 1;
    min-width: 0;
    color: var(--ink);
    text-decoration: none;
  }
  a:hover strong {
    text-decoration: underline;
  }
  strong,
  small {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  strong {
    font-weight: 600;
  }
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  @media (width < 760px) {
    section {
      margin-inline: var(--space-2);
    }
  }
  @media print {
    section {
      display: none;
    }
  }
</style>
