<!-- Shows the pictures and PDF files of a message over the whole window, one at a time. -->
<script lang="ts">
  import ChevronLeft from "@lucide/svelte/icons/chevron-left";
  import ChevronRight from "@lucide/svelte/icons/chevron-right";
  import Download from "@lucide/svelte/icons/download";
  import ExternalLink from "@lucide/svelte/icons/external-link";
  import X from "@lucide/svelte/icons/x";
  import ZoomIn from "@lucide/svelte/icons/zoom-in";
  import ZoomOut from "@lucide/svelte/icons/zoom-out";
  import { tick, untrack } from "svelte";
  import type { BodyPart } from "../jmap/client";
  import { PDF, viewedType } from "../mail/parts";
  import { t, type Key } from "../text";
  import { closeOnBack } from "../ui/back";
  import IconButton from "../ui/IconButton.svelte";
  import { fileName, fileUrl } from "./files";

  let { files, first, close }: { files: BodyPart[]; first: BodyPart; close: () => void } = $props();
  const ZOOMS = [1, 1.5, 2, 3, 4];
  const id = $props.id();
  let dialog: HTMLDialogElement;
  let stage: HTMLElement;
  let part = $state.raw(untrack(() => first));
  let zoom = $state(1);
  let problem = $state<Key | null>(null);
  const index = $derived(files.findIndex(({ blobId }) => blobId === part.blobId));
  const name = $derived(fileName(part));

  $effect(() => {
    dialog.showModal();
    stage.focus();
  });
  $effect(() => closeOnBack(() => dialog.close()));

  function step(by: number) {
    if (files.length < 2) return;
    [part, zoom, problem] = [files[(index + by + files.length) % files.length], 1, null];
  }

  /** Keeps the middle of the view in its place. */
  async function magnify(by: number) {
    const x = (stage.scrollLeft + stage.clientWidth / 2) / stage.scrollWidth;
    const y = (stage.scrollTop + stage.clientHeight / 2) / stage.scrollHeight;
    zoom = ZOOMS[ZOOMS.indexOf(zoom) + by] ?? zoom;
    await tick();
    stage.scrollTo(
      x * stage.scrollWidth - stage.clientWidth / 2,
      y * stage.scrollHeight - stage.clientHeight / 2,
    );
  }

  function press({ key, ctrlKey, metaKey, altKey }: KeyboardEvent) {
    if (ctrlKey || metaKey || altKey) return;
    if (key === "+" || key === "-") void magnify(key === "+" ? 1 : -1);
    // In an enlarged file the arrows scroll.
    else if (zoom === 1 && (key === "ArrowLeft" || key === "ArrowRight")) step(key === "ArrowLeft" ? -1 : 1);
  }
</script>

<dialog bind:this={dialog} aria-labelledby={id} onclose={close} onkeydown={press}>
  <div class="bar">
    <h2 {id} aria-live="polite"><bdi>{name}</bdi></h2>
    <a
      href={fileUrl(part, true)}
      target="_blank"
      rel="noopener noreferrer"
      aria-label={t("viewer.tab")}
      title={t("viewer.tab")}
    >
      <ExternalLink size={18} />
    </a>
    <a
      href={fileUrl(part)}
      download={name}
      aria-label={t("attachments.download", { name })}
      title={t("attachments.save")}
    >
      <Download size={18} />
    </a>
    <IconButton label={t("ui.close")} onclick={() => dialog.close()}><X size={20} /></IconButton>
  </div>
  <!-- svelte-ignore a11y_no_noninteractive_tabindex (a region that scrolls must be reachable by keyboard) -->
  <div bind:this={stage} class="stage" tabindex="0" role="group" aria-labelledby={id} style:--zoom={zoom}>
    {#key part}
      {#if problem}
        <p role="alert">{t(problem)}</p>
      {:else if viewedType(part) === PDF}
        {#await import("./PdfDocument.svelte")}
          <p>{t("viewer.loading")}</p>
        {:then { default: PdfDocument }}
          <PdfDocument url={fileUrl(part)} fail={(reason) => (problem = reason)} />
        {:catch}
          <p role="alert">{t("viewer.failed")}</p>
        {/await}
      {:else}
        <div class="picture">
          <img src={fileUrl(part, true)} alt={name} onerror={() => (problem = "viewer.failed")} />
        </div>
      {/if}
    {/key}
  </div>
  <div class="bar">
    {#if files.length > 1}
      <IconButton label={t("viewer.previous")} onclick={() => step(-1)}><ChevronLeft size={20} /></IconButton>
      <span>{index + 1} / {files.length}</span>
      <IconButton label={t("viewer.next")} onclick={() => step(1)}><ChevronRight size={20} /></IconButton>
    {/if}
    <IconButton label={t("viewer.zoomOut")} shortcut="-" onclick={() => magnify(-1)}>
      <ZoomOut size={20} />
    </IconButton>
    <IconButton label={t("viewer.zoomIn")} shortcut="+" onclick={() => magnify(1)}>
      <ZoomIn size={20} />
    </IconButton>
  </div>
</dialog>

<style>
  dialog[open] {
    --control: 44px;
    display: grid;
    grid-template: auto minmax(0, 1fr) auto / minmax(0, 1fr);
    width: 100%;
    max-width: none;
    height: 100dvh;
    max-height: none;
    padding: 0;
    border: 0;
    background: var(--surface);
    color: var(--ink);
  }
  .bar {
    display: flex;
    align-items: center;
    justify-content: center;
    padding: var(--space-1) var(--space-2);
  }
  h2 {
    flex: 1;
    overflow: hidden;
    padding-inline: var(--space-2);
    font-size: var(--text-m);
    font-weight: 600;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  a {
    display: grid;
    place-items: center;
    width: var(--control);
    height: var(--control);
    border-radius: var(--radius);
    color: var(--ink-2);
  }
  a:hover {
    background: var(--hover);
  }
  .stage {
    overflow: auto;
    border-block: 1px solid var(--line);
    background: var(--back);
    outline-offset: -2px;
    overscroll-behavior: contain;
  }
  .stage :global(p) {
    padding: var(--space-6) var(--space-4);
    color: var(--ink-2);
    text-align: center;
  }
  img {
    max-width: 100%;
    max-height: 100%;
    /* Transparent drawings are made for paper. */
    background: #fff;
  }
  .picture {
    display: grid;
    grid-template: 100% / 100%;
    place-items: center;
    height: 100%;
    scale: var(--zoom);
    transform-origin: 0 0;
  }
</style>
