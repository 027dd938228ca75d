<!-- A dialog with a form. It closes when `save` succeeds; otherwise it shows the error and keeps the input. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import Button from "../../ui/Button.svelte";
  import Dialog from "../../ui/Dialog.svelte";
  import Notice from "./Notice.svelte";
  import { common } from "./text";

  interface Props {
    title: string;
    close: () => void;
    save: () => Promise<unknown>;
    submit?: string;
    /** Stays open after success, because there is more to show. */
    stays?: boolean;
    width?: string;
    danger?: boolean;
    disabled?: boolean;
    children: Snippet;
  }
  let { title, close, save, submit, stays, width, danger, disabled, children }: Props = $props();
  const id = $props.id();
  const opener = document.activeElement as HTMLElement | null;
  let form: HTMLFormElement;
  let failure: string | null = $state(null);
  let isBusy = $state(false);

  const focusField = () =>
    form?.querySelector<HTMLElement>("input:not([readonly]), select, textarea")?.focus();

  $effect(() => {
    focusField();
    return () => queueMicrotask(() => opener?.focus());
  });

  async function run(event: SubmitEvent) {
    event.preventDefault();
    isBusy = true;
    failure = null;
    try {
      await save();
      if (!stays) close();
    } catch (error) {
      failure = (error as Error).message;
      // The disabled button has lost the focus.
      if (!form?.contains(document.activeElement)) focusField();
    }
    isBusy = false;
  }
</script>

<Dialog {title} {close} {width}>
  <form {id} class="stack" bind:this={form} onsubmit={run}>
    {@render children()}
    {#if failure}<div {@attach (notice) => notice.scrollIntoView({ block: "nearest" })}>
        <Notice tone="bad">{failure}</Notice>
      </div>{/if}
  </form>
  {#snippet actions()}
    <Button onclick={() => close()}>{common("cancel")}</Button>
    <Button
      kind="primary"
      type="submit"
      form={id}
      disabled={disabled || isBusy}
      style={danger ? "background: var(--danger-strong)" : undefined}
    >
      {submit ?? common("save")}
    </Button>
  {/snippet}
</Dialog>
