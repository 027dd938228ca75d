<!-- HTML of a message in a frame of its own origin, sanitised by the node. The frame reports its height and what was clicked. -->
<script lang="ts">
  import { tick } from "svelte";
  import { jmap, type Id } from "../jmap/client";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { mayShowImages } from "../mail/images";
  import { authorOf, nameOf } from "../mail/people";
  import { frameAttributes } from "../offline/reading";
  import { isForward } from "../reading/blocks";
  import { inOriginalColours, outerBlob } from "../reading/looks";
  import { showCopy } from "../reading/paper";
  import { printing } from "../reading/printing.svelte";
  import QuoteToggle from "../reading/QuoteToggle.svelte";
  import { t } from "../text";
  import { isDark } from "../ui/preferences.svelte";
  import ImagesNotice from "./ImagesNotice.svelte";
  import { compose } from "./onDemand";
  import { press } from "./shortcuts";

  type Content = { type: "content"; hasQuote: boolean; isCut: boolean; copy: string };
  type FrameMessage =
    | Content
    | { type: "height"; height: number }
    | { type: "blocked"; count: number }
    | { type: "shown"; blobs: Id[] }
    | { type: "scroll"; top: number; isFolded: boolean }
    | { type: "mailto"; href: string }
    | { type: "key"; key: string; ctrlKey: boolean; altKey: boolean; metaKey: boolean };
  const HEIGHT_MAX = 200_000;
  /** The node's document reports its height at once; an error page of node or browser does not. */
  const SILENCE_MS_MAX = 1_000;
  const ATTEMPTS_MAX = 6;

  interface Props {
    email: FullEmail;
    /** Called with the blob ids of the parts that are visible in the HTML. */
    onshown: (blobs: Id[]) => void;
  }
  let { email, onshown }: Props = $props();
  let frame = $state<HTMLIFrameElement>();
  let height = $state(120);
  let blocked = $state(0);
  let isAsked = $state(false);
  const hasImages = $derived(isAsked || mayShowImages(email));
  const path = $derived([jmap.account, email.id].map(encodeURIComponent).join("/"));
  const isDarkened = $derived(isDark() && !inOriginalColours.has(outerBlob(email)));
  const src = $derived(
    `/message/${path}?images=${+hasImages}&dark=${+isDarkened}&fold=${+!isForward(email.subject)}`,
  );
  const attributes = $derived(frameAttributes(src, email));
  let content = $state.raw<Content>();
  let isFolded = $state(true);
  let attempt = $state(0);
  let isShown = false;
  const name = $derived(authorOf(email) ? nameOf(authorOf(email)!) : t("mail.unknownSender"));

  function receive(event: MessageEvent<FrameMessage>) {
    if (!frame || event.source !== frame.contentWindow) return;
    const message = event.data;
    isShown = true;
    if (message?.type === "height")
      height = Math.min(HEIGHT_MAX, Math.max(0, Math.ceil(Number(message.height) || 0)));
    else if (message?.type === "blocked") blocked = Number(message.count) || 0;
    else if (message?.type === "content") content = message;
    else if (message?.type === "shown") onshown(Array.isArray(message.blobs) ? message.blobs : []);
    else if (message?.type === "mailto") void compose({ kind: "mailto", href: String(message.href) });
    else if (message?.type === "key") press(message);
    else if (message?.type === "scroll") void scrollTo(frame, message);
  }
  /** The frame is as high as its message, so the reader scrolls in its place. */
  async function scrollTo(frame: HTMLElement, place: { top: number; isFolded: boolean }) {
    isFolded = place.isFolded;
    await tick();
    frame.style.scrollMarginBlockStart = `${-Number(place.top)}px`;
    frame.scrollIntoView();
  }
  $effect(() => {
    void src;
    isShown = false;
  });
  $effect(() => {
    if (content?.hasQuote) frame?.contentWindow?.postMessage({ type: "fold", isFolded }, "*");
  });
  /** Asks again when the node has died; another `attempt` makes a new frame. */
  function check() {
    const checked = frame;
    const again = () => {
      if (checked !== frame || isShown) return;
      onshown([]);
      if (attempt < ATTEMPTS_MAX) attempt += 1;
    };
    setTimeout(again, SILENCE_MS_MAX * (attempt + 1));
  }
</script>

<svelte:window onmessage={receive} />
{#if blocked > 0 && !hasImages}
  <ImagesNotice count={blocked} show={() => (isAsked = true)} {email} />
{/if}
<!-- Another address in the same frame would add to the history of the browser. -->
{#key `${attempt} ${attributes.src}`}
  <iframe
    bind:this={frame}
    {...attributes}
    class={{ copied: printing.isActive && content }}
    loading={printing.isActive ? "eager" : "lazy"}
    title={t("reader.body", { name })}
    referrerpolicy="no-referrer"
    style:height="{height}px"
    onload={check}
  ></iframe>
{/key}
{#if printing.isActive}
  <div class="paper"><div data-paper {@attach (host) => content && showCopy(host, content.copy)}></div></div>
{/if}
<div class="below">
  {#if content?.hasQuote}<QuoteToggle isOpen={!isFolded} onclick={() => (isFolded = !isFolded)} />{/if}
  {#if content?.isCut}<p>{t("reader.truncated")}</p>{/if}
</div>

<style>
  iframe {
    display: block;
    width: calc(100% - 2 * var(--space-2));
    margin: 0 var(--space-2) var(--space-2);
    border: 0;
    border-radius: var(--radius);
    color-scheme: normal;
  }
  .below {
    padding-inline: var(--space-4);
  }
  p {
    margin-block-end: var(--space-3);
    color: var(--ink-3);
    font-style: italic;
  }
  /* The message can paint nothing outside of this box, which has no height on a screen. */
  .paper {
    height: 0;
    contain: paint;
    font-size: 14px;
    overflow-wrap: break-word;
    print-color-adjust: exact;
  }
  @media print {
    .paper {
      height: auto;
      padding-inline: var(--space-4);
    }
    .copied {
      display: none;
    }
  }
</style>
