<!-- HTML of a message in a frame of its own origin, sanitised by the node. The frame reports its height and what was clicked. -->
<script lang="ts">
  import { jmap, type Id } from "../jmap/client";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { authorOf, nameOf } from "../mail/people";
  import { language, t } from "../text";
  import { isDark, preferences, setPreferences } from "../ui/preferences.svelte";
  import ImagesNotice from "./ImagesNotice.svelte";
  import { compose } from "./onDemand";
  import { press } from "./shortcuts";

  type FrameMessage =
    | { type: "height"; height: number }
    | { type: "blocked"; count: number }
    | { type: "shown"; blobs: Id[] }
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
  const sender = $derived(authorOf(email)?.email.toLowerCase() ?? "");
  let isAsked = $state(false);
  const hasImages = $derived(isAsked || preferences.imagesFrom.includes(sender));
  const path = $derived([jmap.account, email.id].map(encodeURIComponent).join("/"));
  const src = $derived(
    `/message/${path}?images=${hasImages ? 1 : 0}&dark=${isDark() ? 1 : 0}&lang=${language()}`,
  );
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
    else if (message?.type === "shown") onshown(Array.isArray(message.blobs) ? message.blobs : []);
    else if (message?.type === "mailto") void compose({ kind: "mailto", href: String(message.href) });
    else if (message?.type === "key") press(message);
  }
  $effect(() => {
    void src;
    isShown = false;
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
  function showAlways() {
    isAsked = true;
    void setPreferences({ imagesFrom: [...preferences.imagesFrom, sender].slice(-200) });
  }
</script>

<svelte:window onmessage={receive} />
{#if blocked > 0 && !hasImages}
  <ImagesNotice count={blocked} show={() => (isAsked = true)} showAlways={sender ? showAlways : undefined} />
{/if}
{#key attempt}
  <iframe
    bind:this={frame}
    {src}
    loading="lazy"
    title={t("reader.body", { name })}
    sandbox="allow-popups allow-popups-to-escape-sandbox allow-scripts"
    referrerpolicy="no-referrer"
    style:height="{height}px"
    onload={check}
  ></iframe>
{/key}

<style>
  iframe {
    display: block;
    width: calc(100% - 2 * var(--space-2));
    margin: 0 var(--space-2) var(--space-2);
    border: 0;
    border-radius: var(--radius);
    color-scheme: normal;
  }
</style>
