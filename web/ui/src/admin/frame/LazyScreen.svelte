<!-- Loads a screen. Browsers remember a failed import, so only a reload can try again. -->
<script lang="ts">
  import { Button, common, Page } from "../kit";
  import { loadScreen } from "./screens";
  import { t } from "./text";

  let { name }: { name: string } = $props();
</script>

{#snippet failed()}
  <Page title={t("notLoaded")} hint={t("notLoadedHint")}>
    <div><Button kind="primary" onclick={() => location.reload()}>{common("retry")}</Button></div>
  </Page>
{/snippet}

{#await loadScreen(name)}
  <div aria-busy="true"></div>
{:then Screen}
  <svelte:boundary {failed} onerror={(error) => reportError(error)}><Screen /></svelte:boundary>
{:catch}
  {@render failed()}
{/await}
