<!-- A form whose result is a secret, which is then shown once. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { Button, common, Dialog, FormDialog, Secret } from "../kit";

  interface Props {
    title: string;
    submit: string;
    /** Resolves to the secret, to nothing if its reply was lost, or to `false` if there is none to show. */
    create: () => Promise<string | null | undefined | false>;
    close: () => void;
    children: Snippet;
    /** What to do with the secret. */
    usage: string;
    /** Follows the secret. */
    after?: Snippet;
  }
  let { title, submit, create, close, children, usage, after }: Props = $props();
  const opener = document.activeElement as HTMLElement | null;
  let result = $state<{ secret: string | null }>();
  let isBusy = false;
  let isDismissed = $state(false);

  async function save() {
    isBusy = true;
    try {
      const secret = await create();
      if (secret === false) close();
      else result = { secret: secret ?? null };
    } catch (error) {
      if (isDismissed) close();
      throw error;
    } finally {
      isBusy = false;
    }
  }

  /** A request that is under way cannot be taken back, so its secret is still shown. */
  function dismiss() {
    if (isBusy) isDismissed = true;
    else if (!result) close();
  }

  /** On the button that closes the dialog, a second Enter would discard the secret. */
  function focusCopy(content: HTMLElement) {
    queueMicrotask(() => content.querySelector("button")?.focus());
    return () => queueMicrotask(() => opener?.focus());
  }
</script>

{#if result}
  <Dialog {title} {close} width="540px">
    <div class="stack" {@attach focusCopy}>
      {#if result.secret}<p>{usage}</p>{/if}
      <Secret text={result.secret} />
      {@render after?.()}
    </div>
    {#snippet actions()}<Button kind="primary" onclick={close}>{common("done")}</Button>{/snippet}
  </Dialog>
{:else if !isDismissed}
  <FormDialog {title} {submit} close={dismiss} {save} stays>{@render children()}</FormDialog>
{/if}
