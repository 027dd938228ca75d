<!-- Says whose mail is shown, if it is not the user's. -->
<script lang="ts">
  import Users from "@lucide/svelte/icons/users-round";
  import { jmap } from "../jmap/client";
  import { sharedAddress } from "./accounts.svelte";
</script>

{#if jmap.isShared}<p><Users size={16} /><bdi>{sharedAddress()}</bdi></p>{/if}

<style>
  p {
    display: grid;
    grid-template-columns: auto 1fr;
    align-items: center;
    gap: var(--space-2);
    padding-block: var(--space-1);
    color: var(--ink-2);
    font-size: var(--text-s);
    font-weight: 600;
    overflow-wrap: anywhere;
  }
</style>
