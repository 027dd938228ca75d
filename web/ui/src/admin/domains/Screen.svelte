<!-- The list of domains, or one of them. -->
<script lang="ts">
  import { route } from "../kit";
  import Domain from "./Domain.svelte";
  import List from "./List.svelte";

  const name = $derived(route.parts[0]);
</script>

{#if name}<Domain {name} />{:else}<List />{/if}
