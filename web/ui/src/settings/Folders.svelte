<!-- The folders as a tree: create, rename, move, delete, expiry, import and export. -->
<script lang="ts">
  import Download from "@lucide/svelte/icons/download";
  import Ellipsis from "@lucide/svelte/icons/ellipsis-vertical";
  import FolderPlus from "@lucide/svelte/icons/folder-plus";
  import Pencil from "@lucide/svelte/icons/pencil";
  import Timer from "@lucide/svelte/icons/timer";
  import Trash from "@lucide/svelte/icons/trash";
  import Upload from "@lucide/svelte/icons/upload";
  import ExpiryDialog from "../expiry/ExpiryDialog.svelte";
  import { hasRetention } from "../expiry/retention";
  import { t } from "../expiry/text";
  import type { Mailbox } from "../jmap/client";
  import { isStandard, mailboxes, mailboxName } from "../mail/mailboxes.svelte";
  import ImportDialog from "../transfer/ImportDialog.svelte";
  import { exportFolder } from "../transfer/mailImport";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import Menu from "../ui/Menu.svelte";
  import DeleteFolder from "./DeleteFolder.svelte";
  import FolderDialog from "./FolderDialog.svelte";
  import Group from "./Group.svelte";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";

  let edited: Mailbox | "new" | null = $state.raw(null);
  let deleted: Mailbox | null = $state.raw(null);
  let expiring: Mailbox | null = $state.raw(null);
  /** Where files that are being chosen go. */
  let target: Mailbox | null = null;
  let imported: { files: File[]; mailbox: Mailbox } | null = $state.raw(null);
  let picker: HTMLInputElement;

  function choose(mailbox: Mailbox) {
    target = mailbox;
    picker.click();
  }
  function start() {
    const files = [...(picker.files ?? [])];
    picker.value = "";
    if (target && files.length > 0) imported = { files, mailbox: target };
  }
  const transfers = (mailbox: Mailbox) => [
    ...(mailbox.role === "snoozed"
      ? []
      : [{ label: t("transfer.import"), icon: Upload, run: () => choose(mailbox) }]),
    {
      label: t("transfer.export"),
      icon: Download,
      run: () => exportFolder(mailbox.id, mailboxName(mailbox)),
    },
  ];
</script>

<Group title={t("settings.folders")}>
  {#snippet action()}
    <Button onclick={() => (edited = "new")}><FolderPlus size={17} />{t("settings.newFolder")}</Button>
  {/snippet}
  <Rows>
    {#each mailboxes.rows as { mailbox, depth } (mailbox.id)}
      {const name = $derived(mailboxName(mailbox))}
      <Row title={name} hint={t("settings.messages", { count: mailbox.totalEmails })} indent={depth}>
        {#if !isStandard(mailbox)}
          <IconButton label={t("settings.editFolder", { name })} onclick={() => (edited = mailbox)}>
            <Pencil size={17} />
          </IconButton>
          <IconButton label={t("settings.deleteFolder", { name })} onclick={() => (deleted = mailbox)}>
            <Trash size={17} />
          </IconButton>
        {/if}
        {#if hasRetention(mailbox)}
          <IconButton label={t("expiry.titleOf", { name })} onclick={() => (expiring = mailbox)}>
            <Timer size={17} />
          </IconButton>
        {/if}
        <Menu label={t("transfer.more", { name })} items={transfers(mailbox)}><Ellipsis size={17} /></Menu>
      </Row>
    {/each}
  </Rows>
</Group>
<input
  class="hidden-label"
  type="file"
  multiple
  tabindex="-1"
  aria-label={t("transfer.import")}
  bind:this={picker}
  onchange={start}
/>
{#if edited}
  <FolderDialog mailbox={edited === "new" ? null : edited} close={() => (edited = null)} />
{/if}
{#if deleted}<DeleteFolder mailbox={deleted} close={() => (deleted = null)} />{/if}
{#if expiring}<ExpiryDialog mailbox={expiring} close={() => (expiring = null)} />{/if}
{#if imported}<ImportDialog {...imported} close={() => (imported = null)} />{/if}
