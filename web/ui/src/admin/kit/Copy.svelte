<!-- Copies a text to the clipboard. The icon confirms it too, because a dialog covers toasts. -->
<script lang="ts">
  import Check from "@lucide/svelte/icons/check";
  import Copy from "@lucide/svelte/icons/copy";
  import IconButton from "../../ui/IconButton.svelte";
  import { act } from "./actions.svelte";
  import { common, t } from "./text";

  let { text, label }: { text: string; label?: string } = $props();
  let isCopied = $state(false);

  async function copy() {
    isCopied = await act(() => navigator.clipboard.writeText(text), t("copied"));
    setTimeout(() => (isCopied = false), 2000);
  }
</script>

<IconButton label={label ?? common("copy")} onclick={copy}>
  {#if isCopied}<Check size={16} color="var(--good)" />{:else}<Copy size={16} />{/if}
</IconButton>
