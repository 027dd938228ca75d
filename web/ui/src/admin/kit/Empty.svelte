<!-- Stands in for a list without items. -->
<script lang="ts">
  let { text }: { text: string } = $props();
</script>

<p class="muted">{text}</p>

<style>
  p {
    max-width: 64ch;
    margin-inline: auto;
    padding-block: var(--space-5);
    text-align: center;
  }
</style>
