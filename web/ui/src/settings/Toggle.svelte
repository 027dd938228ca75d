<!-- The control of something that is on or off. -->
<script lang="ts">
  interface Props {
    id?: string;
    /** Its name, if no label element gives one. */
    label?: string;
    checked: boolean;
    change: (checked: boolean) => void;
  }
  let { id, label, checked, change }: Props = $props();
</script>

<input
  {id}
  type="checkbox"
  role="switch"
  aria-label={label}
  {checked}
  onchange={(event) => change(event.currentTarget.checked)}
/>

<style>
  input {
    position: relative;
    flex: none;
    width: 42px;
    height: 24px;
    margin: 0;
    appearance: none;
    border-radius: var(--radius-round);
    background: var(--line-strong);
    cursor: pointer;
    transition: background 0.15s;
  }
  input::after {
    content: "";
    position: absolute;
    inset-block-start: 3px;
    inset-inline-start: 3px;
    width: 18px;
    height: 18px;
    border-radius: 50%;
    background: #ffffff;
    transition: inset-inline-start 0.15s;
  }
  input:checked {
    background: var(--accent);
  }
  input:checked::after {
    inset-inline-start: 21px;
  }
</style>
