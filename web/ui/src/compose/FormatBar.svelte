<!-- Formatting of the text at the cursor. Arrow keys move between the buttons. -->
<script lang="ts">
  import Bold from "@lucide/svelte/icons/letter-b";
  import Image from "@lucide/svelte/icons/image";
  import Italic from "@lucide/svelte/icons/italic";
  import Link from "@lucide/svelte/icons/link";
  import List from "@lucide/svelte/icons/list";
  import ListOrdered from "@lucide/svelte/icons/list-ordered";
  import RemoveFormatting from "@lucide/svelte/icons/remove-formatting";
  import TextQuote from "@lucide/svelte/icons/text-quote";
  import Underline from "@lucide/svelte/icons/underline";
  import { onMount, type Component } from "svelte";
  import { t } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import type { Editor } from "./editor";
  import LinkDialog from "./LinkDialog.svelte";
  import StyleMenus from "./StyleMenus.svelte";

  interface Props {
    editor: Editor;
    path: string;
    /** Without it there is no button for images. */
    addImages?: (files: FileList) => void;
  }
  let { editor, path, addImages }: Props = $props();
  let bar: HTMLElement;
  let files: HTMLInputElement;
  let link: string | null = $state(null);

  interface Tool {
    label: string;
    icon: Component<any>;
    run: () => void;
    /** Elements that show it is on. */
    element?: string;
    keys?: string;
  }
  const tools: Tool[] = $derived([
    { label: t("compose.bold"), icon: Bold, run: () => editor.toggle("bold"), element: "B", keys: "Ctrl+B" },
    {
      label: t("compose.italic"),
      icon: Italic,
      run: () => editor.toggle("italic"),
      element: "I",
      keys: "Ctrl+I",
    },
    {
      label: t("compose.underline"),
      icon: Underline,
      run: () => editor.toggle("underline"),
      element: "U",
      keys: "Ctrl+U",
    },
    { label: t("compose.bullets"), icon: List, run: () => editor.toggleList("UL"), element: "UL" },
    { label: t("compose.numbers"), icon: ListOrdered, run: () => editor.toggleList("OL"), element: "OL" },
    { label: t("compose.quote"), icon: TextQuote, run: () => editor.toggleQuote(), element: "BLOCKQUOTE" },
    { label: t("compose.link"), icon: Link, run: () => (link = editor.link()), element: "A" },
    ...(addImages ? [{ label: t("compose.image"), icon: Image, run: () => files.click() }] : []),
    {
      label: t("compose.clear"),
      icon: RemoveFormatting,
      run: () => void editor.removeAllFormatting().focus(),
    },
  ]);
  const isOn = (element: string) => path.split(">").some((part) => part.split(/[.#[]/)[0] === element);

  // The toolbar is one tab stop.
  onMount(() =>
    bar.querySelectorAll("button").forEach((button, index) => (button.tabIndex = index ? -1 : 0)),
  );

  function move(event: KeyboardEvent) {
    const step = { ArrowRight: 1, ArrowLeft: -1 }[event.key];
    if (!step || (event.target as Element).closest("[role=menu]")) return;
    event.preventDefault();
    const buttons = [...bar.querySelectorAll("button")];
    const at = buttons.indexOf(document.activeElement as HTMLButtonElement);
    buttons.at((at + step) % buttons.length)?.focus();
  }
</script>

<div bind:this={bar} role="toolbar" tabindex="-1" aria-label={t("compose.formatting")} onkeydown={move}>
  {#each tools as tool (tool.label)}
    <IconButton
      label={tool.label}
      shortcut={tool.keys}
      aria-pressed={tool.element ? isOn(tool.element) : undefined}
      onmousedown={(event) => event.preventDefault()}
      onclick={tool.run}
    >
      <tool.icon size={17} />
    </IconButton>
    {#if tool.element === "U"}<StyleMenus {editor} {path} />{/if}
  {/each}
  <input
    bind:this={files}
    type="file"
    accept="image/*"
    multiple
    hidden
    onchange={() => {
      if (files.files) addImages?.(files.files);
      files.value = "";
    }}
  />
</div>
{#if link !== null}
  <LinkDialog url={link} close={() => (link = null)} save={(url) => editor.setLink(url)} />
{/if}

<style>
  div {
    display: flex;
    flex: none;
    overflow-x: auto;
    padding: var(--space-1) var(--space-4);
    border-block-start: 1px solid var(--line);
    scrollbar-width: none;
  }
  @media (max-width: 700px) {
    div {
      padding-inline: var(--space-2);
    }
  }
</style>
