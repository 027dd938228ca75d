<!-- One message: a line when folded, else head, text and attachments. -->
<script lang="ts">
  import type { BodyPart, Id } from "../jmap/client";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { filesOf, IMAGES } from "../mail/parts";
  import Attachments from "./Attachments.svelte";
  import ForgeryNotice from "./ForgeryNotice.svelte";
  import HtmlBody from "./HtmlBody.svelte";
  import MessageHead from "./MessageHead.svelte";
  import ScheduledNotice from "./ScheduledNotice.svelte";
  import TextBody from "./TextBody.svelte";

  interface Props {
    email: FullEmail;
    isOpen: boolean;
    toggle: () => void;
  }
  let { email, isOpen, toggle }: Props = $props();
  const isHtml = $derived(email.htmlBody.some((part) => part.type === "text/html"));
  const calendar = $derived(email.attachments.find(({ type }) => type === "text/calendar"));
  let isCalendarShown = $state(true);
  /** Blob ids of the images that are visible in the HTML; `null` until its frame has reported them. */
  let inHtml = $state.raw<Id[] | null>(null);
  const isShown = (part: BodyPart) =>
    part === calendar
      ? isCalendarShown
      : isHtml && part.cid !== null && IMAGES.includes(part.type) && (inHtml?.includes(part.blobId!) ?? true);
  const attachments = $derived(
    filesOf(email).filter((part) => part.disposition === "attachment" || !isShown(part)),
  );
</script>

<article class:folded={!isOpen}>
  <MessageHead {email} {isOpen} {toggle} />
  {#if isOpen}
    <ScheduledNotice {email} />
    <ForgeryNotice {email} />
    {#if calendar}
      {#await import("../invitation/InvitationCard.svelte") then { default: InvitationCard }}
        <InvitationCard {email} part={calendar} onunreadable={() => (isCalendarShown = false)} />
      {/await}
    {/if}
    {#if isHtml}<HtmlBody {email} onshown={(blobs) => (inHtml = blobs)} />{:else}<TextBody {email} />{/if}
    {#if attachments.length > 0}<Attachments {email} {attachments} />{/if}
  {/if}
</article>

<style>
  article {
    margin-block-end: var(--space-2);
    border: 1px solid var(--line);
    border-radius: 12px;
    background: var(--surface);
  }
  .folded:hover {
    background: var(--hover);
  }
  @media print {
    article,
    .folded:hover {
      border: 0;
      background: none;
    }
  }
</style>
