<!-- Offers to load images from the internet. -->
<script lang="ts">
  import ImageOff from "@lucide/svelte/icons/image-off";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { credibleSender, setImagesAllowed } from "../mail/images";
  import { t } from "../text";
  import { showToast } from "../ui/toasts.svelte";

  interface Props {
    email: FullEmail;
    count: number;
    show: () => void;
  }
  let { email, count, show }: Props = $props();
  const sender = $derived(credibleSender(email));

  async function showAlways(address: string) {
    const failure = await setImagesAllowed(address, true);
    if (failure) showToast(failure, { kind: "error" });
  }
</script>

<div>
  <ImageOff size={16} />
  <span>{t("images.blocked", { count })}</span>
  {#if !email.offline}
    <button onclick={show}>{t("images.show")}</button>
    {#if sender}<button onclick={() => showAlways(sender)}>{t("images.always")}</button>{/if}
  {/if}
</div>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-1) var(--space-3);
    margin: 0 var(--space-4) var(--space-3);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  span {
    flex: 1 1 200px;
  }
  button {
    padding: var(--space-1);
    font-weight: 600;
    text-decoration: underline;
    text-underline-offset: 2px;
  }
  @media print {
    div {
      display: none;
    }
  }
</style>
