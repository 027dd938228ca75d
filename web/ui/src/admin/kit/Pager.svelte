<!-- Turns the pages of a listing. -->
<script lang="ts">
  import Button from "../../ui/Button.svelte";
  import type { Paged } from "./resource.svelte";
  import { t } from "./text";

  let { list }: { list: Paged<unknown> } = $props();
</script>

{#if list.hasPrevious || list.hasNext}
  <div class="inline" style:justify-content="end">
    <Button disabled={!list.hasPrevious} onclick={list.previous}>{t("previous")}</Button>
    <Button disabled={!list.hasNext} onclick={list.next}>{t("next")}</Button>
  </div>
{/if}
