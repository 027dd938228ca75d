<!-- The choice of a card's address book, if there is more than one. -->
<script lang="ts">
  import type { Id } from "../jmap/client";
  import SelectField from "../ui/SelectField.svelte";
  import { books } from "./books.svelte";
  import { t } from "./text";

  let { value = $bindable() }: { value: Id } = $props();
</script>

{#if books.all.length > 1}<SelectField label={t("books.book")} bind:value options={books.options} />{/if}
