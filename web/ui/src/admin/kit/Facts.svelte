<!-- Names with their values. -->
<script lang="ts">
  let { items }: { items: (readonly (string | number | null | undefined)[])[] } = $props();
</script>

<dl>
  {#each items as [name, value], index (index)}<dt class="muted">{name}</dt>
    <dd>{value ?? "–"}</dd>{/each}
</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: fit-content(45%) minmax(0, 1fr);
    gap: var(--space-2) var(--space-5);
    overflow-wrap: anywhere;
  }
</style>
