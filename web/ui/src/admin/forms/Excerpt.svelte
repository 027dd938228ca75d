<!-- The first items of a list, and the number of the others. -->
<script lang="ts">
  import { t } from "./text";

  let { items, shown = 3 }: { items: string[]; shown?: number } = $props();
</script>

<span>
  {items.slice(0, shown).join(", ")}
  {#if items.length > shown}<span class="muted">{t("more", { count: items.length - shown })}</span>{/if}
</span>
