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
    <p id="{id}-note" class:error>{error ?? hint}</p>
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
    min-height: 40px;
    padding-inline: var(--space-3);
    border: 1px solid var(--line-strong);
    border-radius: var(--radius);
    background: var(--surface);
  }
  input[readonly] {
    border-color: var(--line);
    background: var(--hover);
  }
  input:focus-visible {
    outline-offset: 0;
  }
  p {
    font-size: var(--text-s);
    color: var(--ink-3);
  }
  .error {
    color: var(--danger);
  }
</style>
