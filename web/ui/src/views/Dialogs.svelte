<!-- The dialog that is open. -->
<script lang="ts">
  import ExpiryDialog from "../expiry/ExpiryDialog.svelte";
  import RemindDialog from "../habits/RemindDialog.svelte";
  import DeleteLabel from "../labels/DeleteLabel.svelte";
  import LabelDialog from "../labels/LabelDialog.svelte";
  import LabelPicker from "../labels/LabelPicker.svelte";
  import { destroySelected } from "../mail/actions";
  import DeleteFolder from "../settings/DeleteFolder.svelte";
  import FolderDialog from "../settings/FolderDialog.svelte";
  import CopyDialog from "../sharing/CopyDialog.svelte";
  import ShareDialog from "../sharing/ShareDialog.svelte";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import Dialog from "../ui/Dialog.svelte";
  import { closeDialog, dialogs } from "./dialogs.svelte";
  import MoveDialog from "./MoveDialog.svelte";
  import SearchDialog from "./SearchDialog.svelte";
  import ShortcutsDialog from "./ShortcutsDialog.svelte";
  import SnoozeDialog from "./SnoozeDialog.svelte";
  import SourceDialog from "./SourceDialog.svelte";

  const open = $derived(dialogs.open);

  function destroy() {
    if (open?.kind === "destroy") void destroySelected(open.rows);
    closeDialog();
  }
</script>

{#if open?.kind === "move"}
  <MoveDialog rows={open.rows} />
{:else if open?.kind === "labels"}
  <LabelPicker rows={open.rows} close={closeDialog} />
{:else if open?.kind === "label"}
  <LabelDialog label={open.label} close={closeDialog} />
{:else if open?.kind === "deleteLabel"}
  <DeleteLabel label={open.label} close={closeDialog} />
{:else if open?.kind === "folder"}
  <FolderDialog mailbox={open.mailbox} parentId={open.parentId} close={closeDialog} />
{:else if open?.kind === "deleteFolder"}
  <DeleteFolder mailbox={open.mailbox} close={closeDialog} />
{:else if open?.kind === "expiry"}
  <ExpiryDialog mailbox={open.mailbox} close={closeDialog} />
{:else if open?.kind === "share"}
  <ShareDialog mailbox={open.mailbox} close={closeDialog} />
{:else if open?.kind === "copyHome"}
  <CopyDialog rows={open.rows} close={closeDialog} />
{:else if open?.kind === "search"}
  <SearchDialog search={open.search} close={closeDialog} />
{:else if open?.kind === "snooze"}
  <SnoozeDialog rows={open.rows} />
{:else if open?.kind === "remind"}
  <RemindDialog id={open.id} close={closeDialog} />
{:else if open?.kind === "shortcuts"}
  <ShortcutsDialog />
{:else if open?.kind === "source"}
  <SourceDialog email={open.email} onlyHeaders={open.onlyHeaders} />
{:else if open?.kind === "destroy"}
  <Dialog title={t("destroy.title")} close={closeDialog} width="420px">
    <p>{t("destroy.text", { count: open.count })}</p>
    {#snippet actions()}
      <Button onclick={closeDialog}>{t("ui.cancel")}</Button>
      <Button kind="danger" onclick={destroy}>{t("action.destroy")}</Button>
    {/snippet}
  </Dialog>
{/if}
