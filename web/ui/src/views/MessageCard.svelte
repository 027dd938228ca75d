<!-- One message: a line when folded, else head, text and attachments. -->
<script lang="ts">
  import { untrack } from "svelte";
  import type { BodyPart, Id } from "../jmap/client";
  import { isHtmlEmpty, onlyIn } from "../mail/alternatives";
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
  let prefersText = $state(false);
  const id = $derived(email.id);
  $effect(() => {
    if (id && isOpen)
      untrack(() => isHtmlEmpty(email)).then(
        (isEmpty) => (prefersText = isEmpty),
        () => undefined,
      );
  });
  const isHtml = $derived(
    (prefersText ? email.textBody : email.htmlBody).some((part) => part.type === "text/html"),
  );
  /** Its card is a summary of the first event, so it is offered as a file too. */
  const calendar = $derived(email.attachments.find(({ type }) => type === "text/calendar"));
  /** Blob ids of the images that are visible in the HTML; `null` until its frame has reported them. */
  let inHtml = $state.raw<Id[] | null>(null);
  const isShown = (part: BodyPart) =>
    isHtml && part.cid !== null && IMAGES.includes(part.type) && (inHtml?.includes(part.blobId!) ?? true);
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
        <InvitationCard {email} part={calendar} />
      {/await}
    {/if}
    {#if isHtml && prefersText}
      <TextBody email={{ ...email, textBody: onlyIn(email.textBody, email.htmlBody) }} />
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
