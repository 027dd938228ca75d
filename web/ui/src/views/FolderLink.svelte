<!-- A folder in the sidebar, with its unread count. It can be folded and dragged, and takes mail and folders. -->
<script lang="ts">
  import ChevronDown from "@lucide/svelte/icons/chevron-down";
  import { moveTo } from "../mail/actions";
  import { isFolded, setFolded } from "../mail/folding";
  import { isStandard, mailboxName, type FolderRow } from "../mail/mailboxes.svelte";
  import { formatRoute, route } from "../mail/route.svelte";
  import { slugOf, view } from "../mail/view.svelte";
  import { t } from "../text";
  import { openDialog } from "./dialogs.svelte";
  import { dragged, dropFolder, dropTarget, startFolderDrag, takesFolder } from "./dragging.svelte";
  import FolderIcon from "./FolderIcon.svelte";
  import NavEntry from "./NavEntry.svelte";
  import NavLink from "./NavLink.svelte";

  let { mailbox, depth, descendants }: FolderRow = $props();
  const name = $derived(mailboxName(mailbox));
  const isOpen = $derived(!isFolded(mailbox.id));
  const counted = $derived(isOpen ? [mailbox] : [mailbox, ...descendants]);
  /** Drafts are counted whether read or not: they wait to be sent. */
  const count = $derived(
    mailbox.role === "drafts"
      ? mailbox.totalEmails
      : counted.reduce((sum, each) => sum + each.unreadEmails, 0),
  );
  const isCurrent = $derived(route().kind === "folder" && view.mailboxId === mailbox.id);

  const accepts = () =>
    dragged.mail ? mailbox.id !== view.mailboxId && mailbox.myRights.mayAddItems : takesFolder(mailbox);
  function drop() {
    if (!dragged.mail) void dropFolder(mailbox.id);
    else if (mailbox.role === "snoozed") openDialog({ kind: "snooze", ...dragged.mail });
    else void moveTo(mailbox.id, dragged.mail.rows);
  }
</script>

<NavEntry items={async () => (await import("./folderMenu")).folderMenu(mailbox)}>
  <NavLink
    href={formatRoute({ kind: "folder", folder: slugOf(mailbox) })}
    {name}
    {isCurrent}
    {depth}
    draggable={!isStandard(mailbox) && mailbox.myRights.mayRename}
    ondragstart={(event) => startFolderDrag(event, mailbox)}
    {...dropTarget(accepts, drop)}
  >
    {#snippet icon()}<FolderIcon role={mailbox.role} />{/snippet}
    {#if count > 0}
      <span class="count" aria-hidden="true">{count.toLocaleString()}</span>
      {#if mailbox.role !== "drafts"}<span class="hidden-label">{t("folder.unread", { count })}</span>{/if}
    {/if}
  </NavLink>
  {#if descendants.length > 0}
    <button
      aria-label={t("folder.subfolders", { name })}
      aria-expanded={isOpen}
      style:inset-inline-start="{depth * 16 - 12}px"
      onclick={() => setFolded(mailbox.id, isOpen)}
    >
      <ChevronDown size={13} />
    </button>
  {/if}
</NavEntry>

<style>
  .count {
    font-size: var(--text-s);
    font-variant-numeric: tabular-nums;
    font-weight: 600;
  }
  button {
    position: absolute;
    inset-block: 0;
    display: grid;
    place-items: center end;
    width: 24px;
    color: var(--ink-2);
    outline-offset: -2px;
  }
  [aria-expanded="false"] :global(svg) {
    rotate: -90deg;
  }
  :global([dir="rtl"]) [aria-expanded="false"] :global(svg) {
    rotate: 90deg;
  }
</style>
