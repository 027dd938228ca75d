<!-- Shows the notices of toasts.svelte.ts; screen readers read them aloud. -->
<script lang="ts">
  import X from "@lucide/svelte/icons/x";
  import { t } from "../text";
  import { closeToast, runAction, toasts } from "./toasts.svelte";
</script>

<section class="toasts" aria-label={t("ui.notifications")} aria-live="polite">
  {#each toasts as toast (toast.id)}
    <div class={["toast", { error: toast.kind === "error" }]}>
      <span>{toast.text}</span>
      {#if toast.action}
        <button class="action" onclick={() => runAction(toast)}>{toast.action.label}</button>
      {/if}
      <button class="close" aria-label={t("ui.close")} onclick={() => closeToast(toast.id)}>
        <X size={16} />
      </button>
    </div>
  {/each}
</section>

<style>
  .toasts {
    position: fixed;
    inset-block-end: calc(max(var(--space-5), env(safe-area-inset-bottom)) + var(--bottom-bars, 0px));
    inset-inline: var(--space-4);
    z-index: 50;
    display: grid;
    gap: var(--space-2);
    justify-items: center;
    pointer-events: none;
  }
  /* Clear of the buttons at the lower edge of a composer. */
  :global(body:has(.window:not(.minimised))) .toasts {
    inset-block-end: calc(5dvh + 5 * var(--space-5));
    justify-items: start;
  }
  /* A reply scrolls with its conversation: stay beside the reader, or above it on a phone. */
  :global(body:has(.window.inline)) .toasts {
    max-width: 310px;
  }
  @media (width < 760px) {
    /* Above the compose button of the list. */
    .toasts {
      inset-block-end: calc(80px + var(--bottom-bars, 0px));
    }
    :global(body:has(.window.inline)) .toasts {
      inset-block: var(--space-1) auto;
      max-width: none;
      justify-items: center;
    }
  }
  .toast {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    max-width: 100%;
    padding-block: var(--space-2);
    padding-inline: var(--space-4) var(--space-2);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    background: var(--rail-back);
    color: #ffffff;
    box-shadow: var(--shadow);
    pointer-events: auto;
  }
  .error {
    background: #7d1d17;
  }
  .action {
    padding: var(--space-1) var(--space-2);
    border-radius: var(--radius-s);
    color: color-mix(in srgb, var(--accent) 30%, #ffffff);
    font-weight: 600;
    white-space: nowrap;
  }
  .error .action {
    color: #ffffff;
    text-decoration: underline;
  }
  .close {
    display: grid;
    place-items: center;
    width: 32px;
    height: 32px;
    border-radius: var(--radius-s);
    opacity: 0.8;
  }
  .toast button:hover {
    background: rgb(255 255 255 / 0.12);
  }
  .toast button:focus-visible {
    outline-color: #ffffff;
  }
  @media print {
    .toasts {
      display: none;
    }
  }
</style>
