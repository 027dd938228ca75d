<!-- Attached files, and those on their way. Images in the text are not listed. -->
<script lang="ts">
  import X from "@lucide/svelte/icons/x";
  import { fileSize, t } from "../text";
  import type { Composer } from "./composer.svelte";

  let { composer }: { composer: Composer } = $props();
  const files = $derived(
    composer.content.attachments.map((file, index) => ({ ...file, index })).filter(({ cid }) => cid === null),
  );
</script>

{#if files.length + composer.uploads.length > 0}
  <ul aria-label={t("compose.attachments")}>
    {#each files as file (file.index)}
      <li>
        <span class="name">{file.name || t("compose.unnamed")}</span>
        {#if file.size > 0}<small>{fileSize(file.size)}</small>{/if}
        <button
          aria-label={t("compose.removeFile", { name: file.name })}
          onclick={() => composer.removeAttachment(file.index)}
        >
          <X size={15} />
        </button>
      </li>
    {/each}
    {#each composer.uploads as upload (upload.key)}
      <li class={{ error: upload.error }}>
        <span class="name">{upload.name}</span>
        {#if upload.error}
          <small>{t(upload.error === "tooLarge" ? "compose.tooLarge" : "compose.uploadFailed")}</small>
        {:else}
          <small>{upload.isWaiting ? t("compose.waiting") : fileSize(upload.size)}</small>
          <progress
            max={upload.size}
            value={upload.sent}
            aria-label={t("compose.uploading", { name: upload.name })}
          ></progress>
        {/if}
        <button
          aria-label={t("compose.cancelUpload", { name: upload.name })}
          onclick={() => composer.cancelUpload(upload)}
        >
          <X size={15} />
        </button>
      </li>
    {/each}
  </ul>
{/if}

<style>
  ul {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    max-height: 128px;
    overflow: auto;
    padding: var(--space-2) var(--space-5);
    border-block-start: 1px solid var(--line);
  }
  li {
    position: relative;
    display: flex;
    align-items: center;
    gap: var(--space-2);
    max-width: 100%;
    min-height: 36px;
    overflow: hidden;
    padding-inline-start: var(--space-3);
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--surface-2);
  }
  .name {
    max-width: 240px;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
    white-space: nowrap;
  }
  .error small {
    color: var(--danger);
  }
  progress {
    position: absolute;
    inset: auto 0 0;
    width: 100%;
    height: 3px;
    border: 0;
    appearance: none;
    background: transparent;
  }
  progress::-webkit-progress-bar {
    background: transparent;
  }
  progress::-webkit-progress-value {
    background: var(--accent);
  }
  progress::-moz-progress-bar {
    background: var(--accent);
  }
  button {
    display: grid;
    place-items: center;
    width: 32px;
    height: 34px;
    color: var(--ink-2);
  }
  button:hover {
    background: var(--hover);
  }
  button:focus-visible {
    outline-offset: -2px;
  }
  @media (max-width: 700px) {
    ul {
      padding-inline: var(--space-4);
    }
  }
</style>
