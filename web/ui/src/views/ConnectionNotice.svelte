<!-- Says quietly that no node answers, once that has lasted for a moment. -->
<script lang="ts">
  import WifiOff from "@lucide/svelte/icons/wifi-off";
  import { t } from "../text";
  import { session } from "./session.svelte";

  /** A node that dies is replaced sooner in most cases. */
  const PATIENCE_MS = 1500;
  let isOnline = $state(navigator.onLine);
  let isShown = $state(false);
  const isCut = $derived(!isOnline || session.connection === "reconnecting");

  $effect(() => {
    if (!isCut) return void (isShown = false);
    const timer = setTimeout(() => (isShown = true), PATIENCE_MS);
    return () => clearTimeout(timer);
  });
</script>

<svelte:window ononline={() => (isOnline = true)} onoffline={() => (isOnline = false)} />
<p role="status" class={{ shown: isShown }}>
  {#if isShown}
    <WifiOff size={15} />
    {t(isOnline ? "connection.reconnecting" : "device.isOffline")}
  {/if}
</p>

<style>
  p.shown {
    display: flex;
    align-items: center;
    gap: var(--space-2);
    padding: var(--space-1) var(--space-3);
    border-radius: var(--radius-round);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  @media (width < 760px) {
    p.shown {
      position: fixed;
      inset-block-end: calc(var(--space-4) + var(--bottom-bars));
      /* Beside the compose button. */
      inset-inline: var(--space-4) calc(2 * var(--space-4) + 56px);
      z-index: 20;
      justify-content: center;
      box-shadow: var(--shadow);
    }
  }
</style>
