<!-- A dialog with a form. It closes when saving succeeds; otherwise it shows why not and keeps what was typed. -->
<script lang="ts">
  import type { Snippet } from "svelte";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import Dialog from "../ui/Dialog.svelte";

  interface Props {
    title: string;
    close: () => void;
    /** Returns why it failed, or `null`. */
    save: () => Promise<string | null>;
    submit?: string;
    children: Snippet;
    width?: string;
    /** Stays open after success, because there is more to show. */
    stays?: boolean;
    /** There is nothing to submit yet. */
    disabled?: boolean;
  }
  let {
    title,
    close,
    save,
    submit,
    children,
    width = "440px",
    stays = false,
    disabled = false,
  }: Props = $props();
  const id = $props.id();
  let failure: string | null = $state(null);
  let isBusy = $state(false);

  async function run(event: SubmitEvent) {
    event.preventDefault();
    isBusy = true;
    failure = await save();
    isBusy = false;
    if (failure === null && !stays) close();
  }
  /** A long form would hide the reason below its edge. */
  const reveal = (node: HTMLElement) => void node.scrollIntoView({ block: "nearest" });
</script>

<Dialog {title} {close} {width}>
  <form {id} onsubmit={run}>
    {@render children()}
    {#if failure}<p class="failure" role="alert" {@attach reveal}>{failure}</p>{/if}
  </form>
  {#snippet actions()}
    <Button onclick={close}>{t("ui.cancel")}</Button>
    <Button kind="primary" type="submit" form={id} disabled={isBusy || disabled}>
      {submit ?? t("settings.save")}
    </Button>
  {/snippet}
</Dialog>

<style>
  form {
    display: grid;
    gap: var(--space-4);
  }
  .failure {
    color: var(--danger);
  }
</style>
