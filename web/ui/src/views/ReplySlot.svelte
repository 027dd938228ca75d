<!-- The place below a message where a reply to it is written. The composer moves itself here. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { replySlots } from "../compose/inline.svelte";
  import type { Id } from "../jmap/client";

  let { emailId }: { emailId: Id } = $props();
  let slot: HTMLElement;

  onMount(() => {
    const [id, element] = [emailId, slot];
    replySlots.set(id, element);
    return () => replySlots.get(id) === element && replySlots.delete(id);
  });
</script>

<div bind:this={slot}></div>
