<!-- The lower edge: send, send later, attach, plain text, templates, discard, and where the draft is. -->
<script lang="ts">
  import Ellipsis from "@lucide/svelte/icons/ellipsis";
  import Clock from "@lucide/svelte/icons/clock";
  import Paperclip from "@lucide/svelte/icons/paperclip";
  import Trash from "@lucide/svelte/icons/trash";
  import { t, type Key } from "../text";
  import Button from "../ui/Button.svelte";
  import Dialog from "../ui/Dialog.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import Menu from "../ui/Menu.svelte";
  import { sendChecked } from "./checks.svelte";
  import type { Composer } from "./composer.svelte";
  import { discard } from "./composers.svelte";
  import { reminderItems } from "./reminder";
  import { send } from "./sending";
  import SendLater from "./SendLater.svelte";
  import TemplateDialog from "./TemplateDialog.svelte";
  import { saveTemplate } from "./templates";

  let { composer }: { composer: Composer } = $props();
  let files: HTMLInputElement;
  let isChoosingTime = $state(false);
  let isChoosingTemplate = $state(false);
  const isRich = $derived(composer.content.isRich);
  const more = $derived([
    { label: t("compose.plain"), checked: !isRich, run: () => composer.setRich(!isRich) },
    { label: t("compose.insertTemplate"), run: () => (isChoosingTemplate = true), separated: true },
    { label: t("compose.saveAsTemplate"), run: () => void saveTemplate(composer) },
    ...reminderItems(composer),
  ]);

  function sendAnyway() {
    const sendAt = composer.question?.sendAt ?? null;
    composer.question = null;
    void send(composer, sendAt);
  }
</script>

<div class="actions">
  {#if composer.content.template}
    <Button kind="primary" onclick={() => saveTemplate(composer)}>{t("compose.saveTemplate")}</Button>
  {:else}
    <Button kind="primary" title="Ctrl+Enter" onclick={() => sendChecked(composer, null)}>
      {t("compose.send")}
    </Button>
    <IconButton label={t("compose.sendLater")} onclick={() => (isChoosingTime = true)}>
      <Clock size={18} />
    </IconButton>
  {/if}
  <IconButton label={t("compose.attach")} onclick={() => files.click()}><Paperclip size={18} /></IconButton>
  <Menu label={t("ui.more")} items={more}><Ellipsis size={18} /></Menu>
  <span class="keeping" role="status">{t(`compose.keeping.${composer.keeping}` as Key)}</span>
  <IconButton label={t("compose.discard")} onclick={() => discard(composer)}><Trash size={18} /></IconButton>
  <input
    bind:this={files}
    type="file"
    multiple
    hidden
    onchange={() => {
      if (files.files) composer.add(files.files);
      files.value = "";
    }}
  />
</div>
{#if isChoosingTime}
  <SendLater close={() => (isChoosingTime = false)} choose={(date) => sendChecked(composer, date)} />
{/if}
{#if isChoosingTemplate}<TemplateDialog {composer} close={() => (isChoosingTemplate = false)} />{/if}
{#if composer.question}
  <Dialog
    title={t(`compose.${composer.question.about}`)}
    close={() => (composer.question = null)}
    width="420px"
  >
    <p>{t(`compose.${composer.question.about}Text`)}</p>
    {#snippet actions()}
      <Button onclick={sendAnyway}>{t("compose.sendAnyway")}</Button>
      <Button kind="primary" onclick={() => (composer.question = null)}>{t("ui.back")}</Button>
    {/snippet}
  </Dialog>
{/if}

<style>
  .actions {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    padding-block: var(--space-2) max(var(--space-3), env(safe-area-inset-bottom));
    padding-inline: var(--space-5) var(--space-4);
    border-block-start: 1px solid var(--line);
  }
  .keeping {
    flex: 1;
    overflow: hidden;
    color: var(--ink-3);
    font-size: var(--text-s);
    text-align: end;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  @media (max-width: 700px) {
    .actions {
      padding-inline: var(--space-4) var(--space-2);
    }
  }
</style>
