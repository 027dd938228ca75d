<!-- Edits a signature with formatting. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { embeddedImage, meansFiles } from "../compose/clipboard";
  import { Editor } from "../compose/editor";
  import FormatBar from "../compose/FormatBar.svelte";
  import { LOGO_CHARACTERS_MAX, logoOf } from "../compose/images";
  import { toMessageHtml } from "../compose/sanitize";
  import { t } from "../compose/senderText";
  import { showToast } from "../ui/toasts.svelte";

  interface Props {
    html: string;
    change: (html: string) => void;
  }
  let { html, change }: Props = $props();
  const id = $props.id();
  let root: HTMLElement;
  let editor: Editor | undefined = $state.raw();
  let path = $state("");

  function report() {
    const copy = root.cloneNode(true) as HTMLElement;
    copy.querySelector(".squire-image-resize-container")?.remove();
    change(toMessageHtml(copy).replaceAll("\u200b", ""));
  }

  async function addImages(files: FileList) {
    for (const file of [...files]) {
      const logo = await logoOf(file).catch(() => null);
      if (logo) editor?.insertImage(logo.url, { width: String(logo.width), alt: "" });
      else showToast(t("sender.noImage"), { kind: "error" });
    }
  }

  function takeFiles(event: Event, data: DataTransfer | null) {
    if (!data || !meansFiles(data)) return;
    event.preventDefault();
    event.stopPropagation();
    void addImages(data.files);
  }

  /** A large image in pasted HTML would not fit into the identity. */
  async function shrink({ target }: Event) {
    if (!(target instanceof HTMLImageElement) || target.src.length <= LOGO_CHARACTERS_MAX) return;
    const file = embeddedImage(target.src);
    const logo = file && (await logoOf(file).catch(() => null));
    if (!logo) return;
    if (!target.hasAttribute("width")) target.width = logo.width;
    target.src = logo.url;
  }

  onMount(() => {
    root.addEventListener("load", (event) => void shrink(event), true);
    const created = new Editor(root, () => undefined);
    created.setHTML(html);
    created.addEventListener("input", report);
    created.addEventListener("pathChange", () => (path = created.getPath()));
    editor = created;
    return () => created.destroy();
  });
</script>

<div class="field">
  <span {id}>{t("settings.signature")}</span>
  <!-- svelte-ignore a11y_no_static_element_interactions (pasted and dropped files are meant for the field inside) -->
  <div
    class="box"
    onpastecapture={(event) => takeFiles(event, event.clipboardData)}
    ondropcapture={(event) => takeFiles(event, event.dataTransfer)}
  >
    <div
      bind:this={root}
      class="text"
      role="textbox"
      tabindex="0"
      aria-multiline="true"
      aria-labelledby={id}
    ></div>
    {#if editor}<FormatBar {editor} {path} {addImages} />{/if}
  </div>
</div>

<style>
  .field {
    display: grid;
    gap: var(--space-1);
    min-width: 0;
  }
  span {
    font-size: var(--text-s);
    font-weight: 500;
    color: var(--ink-2);
  }
  .box {
    overflow: hidden;
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    background: var(--surface);
  }
  .box:focus-within {
    outline: 2px solid var(--accent-ink);
  }
  .text {
    min-height: 96px;
    max-height: 240px;
    overflow: auto;
    padding: var(--space-3);
    contain: layout paint;
  }
  .text :global(img) {
    max-width: 100%;
  }
  .text:focus-visible {
    outline: none;
  }
</style>
