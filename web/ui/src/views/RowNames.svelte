<!-- Who wrote a conversation, or whom an outgoing message is for. -->
<script lang="ts">
  import type { EmailAddress, EmailSummary } from "../jmap/client";
  import { emails, MEMBERS_AT_ONCE } from "../mail/emails.svelte";
  import { isMe, listedNameOf, nameOf, participants, shortNameOf } from "../mail/people";
  import { listOf, t } from "../text";
  import { view } from "../mail/view.svelte";

  interface Props {
    email: EmailSummary;
    members: EmailSummary[];
    isOutgoing: boolean;
  }
  let { email, members, isOutgoing }: Props = $props();
  /** With the user's own answers, which are in Sent. */
  const all = $derived(view.list.source.collapseThreads ? emails.conversation(email.id) : [email]);
  const count = $derived.by(() => {
    const { length } = emails.threadOf(email.id);
    return view.list.source.collapseThreads && length > MEMBERS_AT_ONCE ? length : all.length;
  });
  const names = $derived.by(() => {
    const recipient = (person: EmailAddress) => (isMe(person) ? t("reader.toMe") : listedNameOf(person));
    if (isOutgoing) return t("list.to", { names: listOf((email.to ?? []).map(recipient)) });
    const people = participants(all);
    if (people.length === 0) return t("mail.unknownSender");
    if (people.length === 1) return isMe(people[0]) ? t("list.me") : nameOf(people[0]);
    return listOf(people.map((person) => (isMe(person) ? t("list.me") : shortNameOf(person))));
  });
  const isUnread = $derived(members.some((member) => !member.keywords.$seen));
</script>

<span class={["names", { unread: isUnread }]} dir="auto">{names}</span>
{#if count > 1}<span class="count">{count}</span>{/if}
{#if email.keywords.$draft}<span class="draft">{t("mail.draft")}</span>{/if}
<span class="gap"></span>

<style>
  .names {
    overflow: hidden;
    color: var(--ink);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .unread {
    font-weight: 650;
  }
  .count {
    flex: none;
    padding-inline: 6px;
    border-radius: var(--radius-round);
    background: color-mix(in srgb, var(--ink) 9%, transparent);
    color: var(--ink-2);
    font-size: 0.75rem;
    line-height: 17px;
  }
  .draft {
    flex: none;
    color: var(--danger);
    font-size: var(--text-s);
  }
  .gap {
    flex: 1;
  }
</style>
