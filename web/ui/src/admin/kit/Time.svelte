<!-- A time relative to now, with the date as its tooltip. -->
<script lang="ts" module>
  import { createSubscriber } from "svelte/reactivity";

  const TICK_MS = 10_000;
  const subscribe = createSubscriber((update) => {
    const timer = setInterval(update, TICK_MS);
    return () => clearInterval(timer);
  });

  function secondsUntil(at: string): number {
    subscribe();
    return (Date.parse(at) - Date.now()) / 1000;
  }
</script>

<script lang="ts">
  import { mediumDate } from "../../text";
  import { relative } from "./format";

  let { at }: { at: string | null | undefined } = $props();
</script>

{#if at && !Number.isNaN(Date.parse(at))}
  <time datetime={at} title={mediumDate(at)} style:white-space="nowrap">{relative(secondsUntil(at))}</time>
{:else}{at || "–"}{/if}
