<!-- A tag in a label's colour. -->
<script lang="ts">
  import Tag from "@lucide/svelte/icons/tag";

  let { colour }: { colour: string } = $props();
</script>

<Tag size={18} color="var(--label-{colour})" fill="var(--label-{colour})" fill-opacity="0.35" />
