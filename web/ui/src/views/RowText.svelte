<!-- The text of a row: names, marks and date, subject, and how the message begins. -->
<script lang="ts">
  import AlarmClock from "@lucide/svelte/icons/alarm-clock";
  import BellOff from "@lucide/svelte/icons/bell-off";
  import CalendarClock from "@lucide/svelte/icons/calendar-clock";
  import Clock from "@lucide/svelte/icons/clock";
  import Paperclip from "@lucide/svelte/icons/paperclip";
  import Reply from "@lucide/svelte/icons/reply";
  import type { EmailSummary } from "../jmap/client";
  import LabelChips from "../labels/LabelChips.svelte";
  import { labelsOf } from "../labels/labels.svelte";
  import { mailboxPath } from "../mail/mailboxes.svelte";
  import { isInTrash, scheduledOf } from "../mail/scheduled.svelte";
  import { view } from "../mail/view.svelte";
  import { comingDate, longDate, shortDate, t } from "../text";
  import Highlighted from "./Highlighted.svelte";
  import { extras, type Lines } from "./rowLayout.svelte";
  import RowNames from "./RowNames.svelte";

  interface Props {
    email: EmailSummary;
    members: EmailSummary[];
    isOutgoing: boolean;
    isUnread: boolean;
    subject: string;
    lines: Lines;
  }
  let { email, members, isOutgoing, isUnread, subject, lines }: Props = $props();
  const until = $derived(view.mailbox?.role === "snoozed" && email.snoozed?.until);
  const waiting = $derived(members.find((member) => scheduledOf(member.id) && !isInTrash(member)));
  const sendAt = $derived(waiting && scheduledOf(waiting.id)?.sendAt);
  const has = (name: string) => members.some(({ keywords }) => keywords[name] && !keywords.$draft);
  const snippet = $derived(view.list.snippets.get(email.id));
  const hasAttachment = $derived(members.some((member) => member.hasAttachment));
  const labels = $derived(labelsOf(view.conversationOf(email.id)));
  /** Search results name their folders. */
  const folders = $derived(
    view.mailboxId
      ? ""
      : [...new Set(members.flatMap((member) => Object.keys(member.mailboxIds)))]
          .map((id) => mailboxPath(id))
          .join(", "),
  );
</script>

<span class="who"><RowNames {email} {members} {isOutgoing} /></span>
<span class="marks">
  {#if folders}<bdi class="folders" title={folders}>{folders}</bdi>{/if}
  {#if email.keywords.$answered}<Reply size={14} aria-label={t("mail.answered")} />{/if}
  {#if hasAttachment}
    <Paperclip size={14} aria-label={t("mail.hasAttachment")} />
  {/if}
  {#if has("$muted")}<BellOff size={14} aria-label={t("mute.muted")} />{/if}
  {#if has("$unanswered") || has("$awaitinganswer")}
    <AlarmClock size={14} aria-label={t(has("$unanswered") ? "remind.came" : "remind.pending")} />
  {:else if email.keywords.$new}
    <Clock size={14} aria-label={t("mail.returned")} />
  {/if}
  {#if sendAt}
    <span class="waiting">
      <CalendarClock size={13} aria-label={t("scheduled.label")} />
      <time datetime={sendAt} title={t("scheduled.waits", { date: longDate(sendAt) })}>
        {comingDate(sendAt)}
      </time>
    </span>
  {:else if until}
    <Clock size={14} aria-label={t("snooze.title")} />
    <time datetime={until} title={longDate(until)}>{comingDate(until)}</time>
  {:else}
    <time class={{ unread: isUnread }} datetime={email.receivedAt} title={longDate(email.receivedAt)}>
      {shortDate(email.receivedAt)}
    </time>
  {/if}
</span>
<span class="text" data-lines={lines}>
  <span class={["subject", { unread: isUnread }]} dir="auto">
    <Highlighted snippet={snippet?.subject} text={subject} />
  </span>
  <span class="preview" dir="auto"><Highlighted snippet={snippet?.preview} text={email.preview} /></span>
  {#if extras.RowFiles && (snippet?.attachments?.length || (hasAttachment && !snippet?.preview))}
    <extras.RowFiles {members} found={snippet?.attachments} max={lines === 1 ? 2 : 1} />
  {/if}
  {#if labels.length > 0}<span class="labels"><LabelChips {labels} max={2} /></span>{/if}
</span>

<style>
  .who {
    grid-area: who;
  }
  .marks {
    grid-area: marks;
  }
  .who,
  .marks,
  .text {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    min-width: 0;
    line-height: 19px;
  }
  .marks {
    color: var(--ink-3);
  }
  .marks :global(svg) {
    flex: none;
  }
  time {
    flex: none;
    margin-inline-start: var(--space-1);
    font-size: var(--text-s);
  }
  .waiting {
    display: flex;
    flex: none;
    align-items: center;
    padding-inline: var(--space-2);
    border-radius: var(--radius-round);
    background: var(--notice-back);
    color: var(--notice-ink);
  }
  .folders {
    flex: none;
    max-width: 130px;
    overflow: hidden;
    padding-inline: 6px;
    border: 1px solid var(--line);
    border-radius: var(--radius-s);
    font-size: 0.75rem;
    line-height: 16px;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .labels {
    display: flex;
    gap: var(--space-1);
    flex: none;
    max-width: min(170px, 40%);
  }
  .text {
    grid-area: text;
    column-gap: 6px;
    padding-inline-end: 22px;
    text-align: start;
  }
  .text[data-lines="1"] {
    padding: 0;
  }
  .subject,
  .preview {
    display: block;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
    text-align: -webkit-match-parent;
    text-align: match-parent;
  }
  /* The preview gets the room that the subject leaves. */
  .preview {
    flex: 1 1 0;
    color: var(--ink-3);
    font-size: var(--text-s);
  }
  [data-lines="1"] .subject:has(~ .preview :global(mark)) {
    max-width: 40%;
  }
  .text[data-lines="3"] {
    flex-wrap: wrap;
    row-gap: 0;
  }
  [data-lines="3"] .subject {
    width: 100%;
  }
  .subject.unread {
    font-weight: 600;
  }
  time.unread {
    color: var(--accent-ink);
    font-weight: 600;
  }
</style>
