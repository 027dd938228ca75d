<!-- Chooses the template that is inserted into a message. -->
<script lang="ts">
  import { t } from "../text";
  import Dialog from "../ui/Dialog.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import type { Composer } from "./composer.svelte";
  import { insertTemplate, listTemplates, TEMPLATES_MAX, type Template } from "./templates";

  let { composer, close }: { composer: Composer; close: () => void } = $props();
  const listed = listTemplates();

  function choose(template: Template) {
    insertTemplate(composer, template).catch(() => showToast(t("compose.notOpened"), { kind: "error" }));
    close();
  }
</script>

<Dialog title={t("compose.insertTemplate")} {close}>
  {#await listed}
    <p>{t("ui.loading")}</p>
  {:then templates}
    {#each templates as template (template)}
      <button onclick={() => choose(template)}>
        <bdi>{template.subject || t("mail.noSubject")}</bdi>
        <small dir="auto">{template.preview}</small>
      </button>
    {:else}
      <p>{t("compose.noTemplates")}</p>
    {/each}
    {#if templates.length === TEMPLATES_MAX}<p>{t("compose.moreTemplates", { max: TEMPLATES_MAX })}</p>{/if}
  {:catch}
    <p role="alert">{t("list.failed")}</p>
  {/await}
</Dialog>

<style>
  button {
    display: grid;
    width: 100%;
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    outline-offset: -2px;
  }
  button:hover {
    background: var(--selected);
  }
  button > * {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
</style>
