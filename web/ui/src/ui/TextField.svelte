<!-- A labelled text field with an optional hint or error below. -->
<script lang="ts">
  import type { HTMLInputAttributes } from "svelte/elements";

  interface Props extends HTMLInputAttributes {
    label: string;
    value?: string;
    hint?: string;
    error?: string;
  }
  let { label, value = $bindable(""), hint, error, ...rest }: Props = $props();
  const id = $props.id();
</script>

<div>
  <label for={id}>{label}</label>
  <input
    {id}
    bind:value
    aria-invalid={error ? true : undefined}
    aria-describedby={hint || error ? `${id}-note` : undefined}
    {...rest}
  />
  {#if error || hint}
    <p id="{id}-note" class={{ error }}>{error ?? hint}</p>
  {/if}
</div>

<style>
  div {
    display: grid;
    gap: var(--space-1);
  }
  label {
    font-size: var(--text-s);
    font-weight: 500;
    color: var(--ink-2);
  }
  input {
    width: 100%;
  }
  input[readonly] {
    border-color: var(--line);
    background: var(--hover);
  }
  p {
    font-size: var(--text-s);
    color: var(--ink-3);
  }
  .error {
    color: var(--danger);
  }
</style>
