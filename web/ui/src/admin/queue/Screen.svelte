<!-- The queue, one of its messages, or the sending limits. -->
<script lang="ts">
  import { route } from "../kit";
  import Limits from "./Limits.svelte";
  import List from "./List.svelte";
  import Message from "./Message.svelte";

  // The frame mounts the screen anew when this changes.
  const [part] = route.parts;
</script>

{#if part === "limits"}<Limits />{:else if part}<Message id={part} />{:else}<List />{/if}
