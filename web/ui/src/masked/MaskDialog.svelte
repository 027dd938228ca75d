<!-- Makes a masked address and shows it, or changes the note of one. -->
<script lang="ts">
  import { untrack } from "svelte";
  import FormDialog from "../settings/FormDialog.svelte";
  import Secret from "../settings/Secret.svelte";
  import TextField from "../ui/TextField.svelte";
  import { changeMask, makeMask, NOTE_CHARACTERS_MAX, type Mask } from "./server";
  import { t } from "./text";

  interface Props {
    mask: Mask | null;
    close: () => void;
    saved: () => void;
  }
  let { mask, close, saved }: Props = $props();
  let note = $state(untrack(() => mask?.description ?? ""));
  let made: string | undefined = $state();

  async function save() {
    if (made) {
      close();
      return null;
    }
    const description = note.trim();
    const result = mask
      ? { email: undefined, failure: await changeMask(mask.id, { description }) }
      : await makeMask(description);
    made = result.email;
    saved();
    return result.failure;
  }
</script>

<FormDialog
  title={mask ? t("masked.edit") : t("masked.new")}
  {close}
  {save}
  submit={mask ? undefined : t(made ? "settings.done" : "settings.create")}
  stays={!mask}
>
  {#if made}
    <p role="status">{t("masked.made")}</p>
    <Secret text={made} />
  {:else}
    <TextField
      label={t("masked.note")}
      hint={t("masked.noteHint")}
      bind:value={note}
      maxlength={NOTE_CHARACTERS_MAX}
      autocomplete="off"
      autofocus
    />
  {/if}
</FormDialog>
