<!-- One message: a line when folded, else head, text and attachments. -->
<script lang="ts">
  import type { FullEmail } from "../mail/conversation.svelte";
  import { emails } from "../mail/emails.svelte";
  import { hasStructuredParts } from "../mail/parts";
  import ForgeryNotice from "./ForgeryNotice.svelte";
  import MessageBody from "./MessageBody.svelte";
  import MessageHead from "./MessageHead.svelte";
  import { loadSpam } from "./onDemand";
  import ScheduledNotice from "./ScheduledNotice.svelte";

  interface Props {
    email: FullEmail;
    isOpen: boolean;
    toggle: () => void;
  }
  let { email, isOpen, toggle }: Props = $props();
  const current = $derived(emails.get(email.id) ?? email);
  const hasHabit = $derived(
    ["$muted", "$awaitinganswer", "$unanswered"].some((name) => current.keywords[name]),
  );
</script>

<article class={{ folded: !isOpen }}>
  <MessageHead {email} {isOpen} {toggle} />
  {#if isOpen}
    <ScheduledNotice {email} />
    {#if hasHabit}
      {#await import("../habits/HabitNotices.svelte") then habits}<habits.default email={current} />{/await}
    {/if}
    <ForgeryNotice {email} />
    {#if email["header:X-Junk-Score:all"]?.length}
      {#await loadSpam() then spam}<spam.SpamNotice {email} />{/await}
    {/if}
    {#if email.offline ? email.offline.content : hasStructuredParts(email)}
      {#await import("../parts/StructuredBody.svelte")}
        <div aria-busy="true"></div>
      {:then { default: StructuredBody }}
        {#key `${email.id} ${!email.offline}`}<StructuredBody {email} />{/key}
      {:catch}
        <MessageBody {email} />
      {/await}
    {:else}
      <MessageBody {email} />
    {/if}
  {/if}
</article>

<style>
  article {
    margin-block-end: var(--space-2);
    border: 1px solid var(--line);
    border-radius: var(--radius-l);
    background: var(--surface);
    box-shadow: var(--shadow-s);
  }
  /* Folded messages form one sheet behind the next open one. */
  .folded {
    margin-block-end: -1px;
    margin-inline: var(--space-2);
    border-end-start-radius: 0;
    border-end-end-radius: 0;
    box-shadow: none;
  }
  :global(.folded + :empty) + .folded {
    border-start-start-radius: 0;
    border-start-end-radius: 0;
  }
  .folded:last-of-type {
    border-end-start-radius: var(--radius-l);
    border-end-end-radius: var(--radius-l);
  }
  .folded:hover {
    background: var(--hover);
  }
  @media print {
    article,
    .folded:hover {
      border: 0;
      background: none;
      box-shadow: none;
    }
  }
</style>
