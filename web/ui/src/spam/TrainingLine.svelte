<!-- Says above the list of Junk that the filter has not learned enough yet. -->
<script lang="ts">
  import ListNote from "../views/ListNote.svelte";
  import { isLearning, loadFilter } from "./filter";
  import { t } from "./text";
</script>

{#await loadFilter() then { lacking }}
  {#if lacking && isLearning(lacking)}<ListNote>{t("spam.learning", { ...lacking })}</ListNote>{/if}
{:catch}<!-- The list is shown without it. -->{/await}
