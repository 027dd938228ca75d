<!-- A setting that is on or off. -->
<script lang="ts">
  import Row from "./Row.svelte";
  import Toggle from "./Toggle.svelte";

  interface Props {
    label: string;
    hint?: string;
    checked: boolean;
    change: (checked: boolean) => void;
  }
  let { label, hint, checked, change }: Props = $props();
  const id = $props.id();
</script>

<Row title={label} {hint} control={id}>
  <Toggle {id} {checked} {change} />
</Row>
