<!-- A button that asks for a file. -->
<script lang="ts">
  import { Button } from "../kit";

  let { label, disabled, choose }: { label: string; disabled?: boolean; choose: (file: File) => unknown } =
    $props();
  let input: HTMLInputElement;

  function onchange() {
    const file = input.files?.[0];
    // The same file can be chosen again after it was corrected.
    input.value = "";
    if (file) choose(file);
  }
</script>

<Button {disabled} onclick={() => input.click()}>{label}</Button>
<input type="file" hidden bind:this={input} {onchange} />
