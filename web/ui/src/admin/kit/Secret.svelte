<!-- A secret that is shown once. The response to a repeated request has none. -->
<script lang="ts">
  import Code from "./Code.svelte";
  import Notice from "./Notice.svelte";
  import { t } from "./text";

  let { text }: { text: string | null | undefined } = $props();
</script>

{#if text}
  <div class="stack" style:gap="var(--space-1)">
    <Code {text} />
    <p class="muted small">{t("secretOnce")}</p>
  </div>
{:else}
  <Notice tone="warning">{t("secretLost")}</Notice>
{/if}
