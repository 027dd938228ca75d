<!-- Says that a message is muted, has a reminder or has come as one, and ends that. -->
<script lang="ts">
  import AlarmClock from "@lucide/svelte/icons/alarm-clock";
  import BellOff from "@lucide/svelte/icons/bell-off";
  import { jmap, type EmailSummary } from "../jmap/client";
  import { attempt } from "../mail/actions";
  import { applyEdit } from "../mail/apply";
  import { mark } from "../mail/edits";
  import { syncNow } from "../mail/sync.svelte";
  import { mediumDate, t } from "../text";
  import { setMuted } from "./muting";
  import { reminderOf, setReminder } from "./reminders";

  let { email }: { email: EmailSummary } = $props();
  const id = $derived(email.id);
  const isPending = $derived(!jmap.isShared && email.keywords.$awaitinganswer && !email.keywords.$draft);
  const time = $derived(isPending ? reminderOf(id).catch(() => undefined) : undefined);
  const cancel = () => attempt(() => setReminder(id, null).then(syncNow));
  const dismiss = () => attempt(async () => void (await applyEdit([email], mark({ $unanswered: false }))));
</script>

{#if email.keywords.$muted}
  <p role="note">
    <BellOff size={16} />
    <span>{t("mute.notice")}</span>
    {#if !jmap.isShared}<button onclick={() => setMuted(email, false)}>{t("mute.unmute")}</button>{/if}
  </p>
{/if}
{#await time then until}
  {#if until}
    <p role="note">
      <AlarmClock size={16} />
      <span>{t("remind.notice", { date: mediumDate(until) })}</span>
      <button onclick={cancel}>{t("remind.cancel")}</button>
    </p>
  {/if}
{/await}
{#if email.keywords.$unanswered && !jmap.isShared}
  <p role="note">
    <AlarmClock size={16} />
    <span>{t("remind.came")}</span>
    <button onclick={dismiss}>{t("remind.dismiss")}</button>
  </p>
{/if}

<style>
  p {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-3);
    margin: 0 var(--space-4) var(--space-3);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  p :global(svg) {
    flex: none;
  }
  span {
    flex: 1 1 16em;
  }
  button {
    padding: var(--space-1);
    font-weight: 600;
    text-decoration: underline;
    text-underline-offset: 2px;
  }
</style>
