<!-- The actions on one item of a list. -->
<script lang="ts">
  import Ellipsis from "@lucide/svelte/icons/ellipsis";
  import Menu, { type MenuItem } from "../../ui/Menu.svelte";

  let { label, items }: { label: string; items: MenuItem[] } = $props();
</script>

{#if items.length > 0}<Menu {label} {items}><Ellipsis size={18} /></Menu>{/if}
