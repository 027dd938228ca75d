<!-- The window of one message. It is not modal: the mailbox can be used beside it. A reply sits in its conversation. -->
<script lang="ts">
  import Maximize from "@lucide/svelte/icons/maximize-2";
  import Minimize from "@lucide/svelte/icons/minimize-2";
  import Minus from "@lucide/svelte/icons/minus";
  import PopOut from "@lucide/svelte/icons/square-arrow-up-right-exit";
  import X from "@lucide/svelte/icons/x";
  import { onMount, tick, untrack } from "svelte";
  import { t } from "../text";
  import { closeOnBack } from "../ui/back";
  import IconButton from "../ui/IconButton.svelte";
  import { isPhone } from "../ui/layout.svelte";
  import Actions from "./Actions.svelte";
  import type { Composer } from "./composer.svelte";
  import { close, finish, show } from "./composers.svelte";
  import { meansFiles } from "./clipboard";
  import { openReplies } from "./inline.svelte";
  import { moveInto } from "./move";
  import Fields from "./Fields.svelte";
  import Files from "./Files.svelte";
  import Notices from "./Notices.svelte";
  import PlainText from "./PlainText.svelte";
  import RichText from "./RichText.svelte";
  import { saveTemplate } from "./templates";
  import { sendChecked } from "./checks.svelte";
  import { isForIme } from "../ui/ime";

  let { composer }: { composer: Composer } = $props();
  const id = $props.id();
  const opener = document.activeElement;
  let dock: HTMLElement;
  let element: HTMLElement;
  const slot = $derived(composer.view === "inline" ? composer.slot : undefined);
  const coversPage = $derived(isPhone() && ["open", "full"].includes(composer.view));
  const minimise = () => (composer.view = "minimised");
  let isDropTarget = $state(false);
  const hasFiles = (data: DataTransfer | null) => data?.types.includes("Files") ?? false;

  onMount(() => {
    const [{ key, answered }, moved] = [composer, element];
    if (answered) openReplies.set(key, answered);
    return () => {
      openReplies.delete(key);
      moved.remove();
      if (opener instanceof HTMLElement && document.activeElement === document.body) opener.focus();
    };
  });
  $effect(() => {
    const parent = slot ?? dock;
    untrack(() => {
      const hasLeftConversation = composer.view === "inline" && !slot && element.parentNode !== dock;
      moveInto(parent, element);
      if (hasLeftConversation && composer.isUnused) finish(composer);
      else if (slot) void tick().then(() => element?.scrollIntoView({ block: "nearest" }));
    });
  });
  $effect(() => (coversPage ? closeOnBack(minimise) : undefined));

  function popOut() {
    composer.field?.focus();
    composer.isPoppedOut = true;
    show(composer);
  }

  function drop(event: DragEvent) {
    isDropTarget = false;
    if (!event.dataTransfer?.files.length) return;
    event.preventDefault();
    event.stopPropagation();
    const isText = (event.target as Element).closest("[data-text]") !== null;
    composer.add(event.dataTransfer.files, isText);
  }

  function paste(event: ClipboardEvent) {
    const data = event.clipboardData;
    if (!data || !meansFiles(data)) return;
    event.preventDefault();
    event.stopPropagation();
    composer.add(data.files, true);
  }

  function press(event: KeyboardEvent) {
    // The mailbox has shortcuts of its own.
    event.stopPropagation();
    const isInside = (event.target as Element).closest("dialog, [popover]") !== null;
    if (event.defaultPrevented || isInside || isForIme(event)) return;
    if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
      event.preventDefault();
      void (composer.content.template ? saveTemplate(composer) : sendChecked(composer, null));
    }
    if (event.key === "Escape") void close(composer);
  }
</script>

<div bind:this={dock}>
  <!-- svelte-ignore a11y_no_static_element_interactions (keys and drops reach the fields inside) -->
  <div
    bind:this={element}
    class={["window", composer.isMinimised ? "minimised" : composer.view, { drop: isDropTarget }]}
    role={slot ? "group" : "dialog"}
    tabindex="-1"
    aria-labelledby={id}
    onkeydown={press}
    onpastecapture={paste}
    ondropcapture={drop}
    ondragover={(event) => {
      if (!hasFiles(event.dataTransfer)) return;
      event.preventDefault();
      isDropTarget = true;
    }}
    ondragleave={(event) => {
      if (!event.currentTarget.contains(event.relatedTarget as Node | null)) isDropTarget = false;
    }}
  >
    <div class="head">
      <h2 {id}>{composer.content.subject || t("compose.new")}</h2>
      {#if slot}
        <IconButton label={t("compose.popOut")} onclick={popOut}><PopOut size={16} /></IconButton>
      {:else}
        <IconButton label={t("compose.minimise")} onclick={minimise}>
          <Minus size={18} />
        </IconButton>
        <span class="size">
          <IconButton
            label={t(composer.view === "full" ? "compose.smaller" : "compose.larger")}
            onclick={() => (composer.view = composer.view === "full" ? "open" : "full")}
          >
            {#if composer.view === "full"}<Minimize size={16} />{:else}<Maximize size={16} />{/if}
          </IconButton>
        </span>
      {/if}
      <IconButton label={t("compose.close")} onclick={() => close(composer)}><X size={18} /></IconButton>
    </div>
    <div class="sheet">
      <Fields {composer} />
      {#if composer.content.isRich}<RichText {composer} />{:else}<PlainText {composer} />{/if}
    </div>
    <Files {composer} />
    <Notices {composer} />
    <Actions {composer} />
    {#if isDropTarget}<p class="target">{t("compose.dropHere")}</p>{/if}
  </div>
</div>

<style>
  .window {
    position: fixed;
    inset-block-end: 0;
    inset-inline-end: var(--space-5);
    z-index: 41;
    display: flex;
    flex-direction: column;
    width: min(640px, calc(100vw - 2 * var(--space-5)));
    height: min(680px, calc(100dvh - 64px));
    border: 1px solid var(--line);
    border-block-end: 0;
    border-start-start-radius: var(--radius-l);
    border-start-end-radius: var(--radius-l);
    background: var(--surface);
    box-shadow: var(--shadow);
  }
  .minimised {
    display: none;
  }
  .full {
    inset: 5dvh max(var(--space-5), calc(50vw - 480px));
    width: auto;
    height: auto;
    border-block-end: 1px solid var(--line);
    border-radius: var(--radius-l);
  }
  .head {
    display: flex;
    align-items: center;
    padding-block: var(--space-2);
    padding-inline: var(--space-5) var(--space-3);
  }
  h2 {
    flex: 1;
    overflow: hidden;
    font-size: var(--text-m);
    font-weight: 600;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .sheet {
    display: contents;
  }
  /* With little room, as above a phone's keyboard, fields and text scroll together and leave Send in sight. */
  @media (max-width: 700px), (max-height: 600px) {
    .window:not(.inline) > .sheet {
      display: flex;
      flex: 1;
      flex-direction: column;
      overflow: auto;
      /* Keeps the cursor above the toolbar. */
      scroll-padding-block-end: 56px;
    }
    .window:not(.inline) > .sheet > :global(.page) {
      flex: 1 0 auto;
    }
    .window:not(.inline) > .sheet :global(textarea) {
      flex: 1 0 auto;
      min-height: 7em;
      field-sizing: content;
    }
    .window:not(.inline) > .sheet > :global([role="toolbar"]) {
      position: sticky;
      inset-block-end: 0;
      background: var(--surface);
    }
    /* Files and notices. */
    .window:not(.inline) > :global(:is(ul, [aria-live])) {
      max-height: 18dvh;
      overflow: auto;
    }
  }
  .target {
    position: absolute;
    inset: var(--space-2);
    display: grid;
    place-items: center;
    border: 2px dashed var(--accent);
    border-radius: var(--radius);
    background: color-mix(in srgb, var(--surface) 88%, transparent);
    color: var(--accent-ink);
    font-weight: 600;
    pointer-events: none;
  }
  @media (max-width: 700px) {
    .window {
      inset: 0;
      width: auto;
      height: auto;
      border: 0;
      border-radius: 0;
    }
    .size {
      display: none;
    }
    .head {
      padding-inline-start: var(--space-4);
    }
  }
  .inline {
    position: relative;
    inset: auto;
    z-index: auto;
    width: auto;
    height: auto;
    max-height: max(480px, 100dvh - 160px);
    margin-block-end: var(--space-2);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius-l);
    box-shadow: none;
    scroll-margin: var(--space-4);
  }
  .inline :global(textarea) {
    min-height: 12em;
  }
  @media print {
    .window {
      display: none;
    }
  }
</style>
