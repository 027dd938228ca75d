<!-- A sentence of the node, in which commands stand between backticks. -->
<script lang="ts">
  let { text }: { text: string } = $props();
</script>

<span lang="en">
  {#each text.split(/`([^`]+)`/) as part, index (index)}{#if index % 2}<code class="mono">
        {part}
      </code>{:else}{part}{/if}{/each}
</span>
