<!-- The text of a message, and its files. -->
<script lang="ts">
  import { untrack, type Snippet } from "svelte";
  import type { BodyPart, Id } from "../jmap/client";
  import { isHtmlEmpty, onlyIn } from "../mail/alternatives";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { filesOf, IMAGES } from "../mail/parts";
  import Attachments from "./Attachments.svelte";
  import HtmlBody from "./HtmlBody.svelte";
  import TextBody from "./TextBody.svelte";

  interface Props {
    email: FullEmail;
    /** Ids of the parts that another view stands for. */
    explained?: (string | null)[];
    /** Between the text and the files. */
    children?: Snippet;
  }
  let { email, explained = [], children }: Props = $props();
  let prefersText = $state(false);
  const id = $derived(email.id);
  $effect(() => {
    if (id)
      untrack(() => isHtmlEmpty(email)).then(
        (isEmpty) => (prefersText = isEmpty),
        () => undefined,
      );
  });
  const isHtml = $derived(
    (prefersText ? email.textBody : email.htmlBody).some((part) => part.type === "text/html"),
  );
  /** Blob ids of the images that are visible in the HTML; `null` until its frame has reported them. */
  let inHtml = $state.raw<Id[] | null>(null);
  const isShown = (part: BodyPart) =>
    isHtml &&
    (part.cid !== null || !!part.location) &&
    IMAGES.includes(part.type) &&
    (inHtml?.includes(part.blobId!) ?? true);
  const attachments = $derived(
    filesOf(email)
      .filter(({ partId }) => !explained.includes(partId))
      .filter((part) => part.disposition === "attachment" || !isShown(part)),
  );
</script>

{#if isHtml && prefersText}
  <TextBody email={{ ...email, textBody: onlyIn(email.textBody, email.htmlBody) }} />
{/if}
{#if isHtml}<HtmlBody {email} onshown={(blobs) => (inHtml = blobs)} />{:else}<TextBody {email} />{/if}
{@render children?.()}
{#if attachments.length > 0}<Attachments {email} {attachments} />{/if}
