<!-- Folders, labels and saved searches. On narrow windows it slides in over the list. -->
<script lang="ts">
  import PenLine from "@lucide/svelte/icons/pen-line";
  import type { Snippet } from "svelte";
  import { jmap } from "../jmap/client";
  import { labelsInUse } from "../labels/labels.svelte";
  import { isFolded } from "../mail/folding";
  import { isStandard, mailboxes } from "../mail/mailboxes.svelte";
  import { route } from "../mail/route.svelte";
  import { sharedAccounts } from "../sharing/accounts.svelte";
  import SharedAddress from "../sharing/SharedAddress.svelte";
  import { t } from "../text";
  import BrandName from "../ui/BrandName.svelte";
  import Button from "../ui/Button.svelte";
  import { isPhone } from "../ui/layout.svelte";
  import { preferences } from "../ui/preferences.svelte";
  import { openDialog } from "./dialogs.svelte";
  import { dropFolder, dropTarget, takesFolder } from "./dragging.svelte";
  import FolderLink from "./FolderLink.svelte";
  import NavHeading from "./NavHeading.svelte";
  import { compose, loadCalendar } from "./onDemand";
  import ScheduledLink from "./ScheduledLink.svelte";
  import StorageUse from "./StorageUse.svelte";

  let { isOpen, close, children }: { isOpen: boolean; close: () => void; children: Snippet } = $props();
  const shown = $derived(
    mailboxes.rows.filter(
      ({ mailbox }) => !mailboxes.lineage(mailbox.parentId).some(({ id }) => isFolded(id)),
    ),
  );
  const isCalendar = $derived(route().kind === "calendar");
  const special = $derived(shown.filter(({ mailbox }) => isStandard(mailboxes.lineage(mailbox.id)[0])));
  const own = $derived(shown.filter((row) => !special.includes(row)));
</script>

{#if isOpen}<button class="scrim" aria-label={t("ui.close")} onclick={close}></button>{/if}
<nav class={{ open: isOpen }} aria-label={t(isCalendar ? "nav.calendar" : "folder.all")}>
  {#if isPhone()}<div class="brand"><BrandName /></div>{/if}
  {#if isCalendar}
    {#await loadCalendar() then { Side }}<Side {close} />{/await}
  {:else}
    <div class="compose">
      <Button
        kind="primary"
        onclick={() => {
          close();
          void compose({ kind: "new" });
        }}
      >
        <PenLine size={17} />{t("nav.compose")}
      </Button>
    </div>
    <div class="address"><SharedAddress /></div>
    <ul>
      {#each special as row (row.mailbox.id)}<FolderLink {...row} />{/each}
      <ScheduledLink />
    </ul>
    {#if !jmap.isShared}
      <NavHeading
        title={t("folder.all")}
        label={t("folder.create")}
        add={() => openDialog({ kind: "folder", mailbox: null })}
        {...dropTarget(takesFolder, () => dropFolder(null))}
      />
    {/if}
    <ul>
      {#each own as row (row.mailbox.id)}<FolderLink {...row} />{/each}
    </ul>
    {#if labelsInUse().length > 0 || preferences.searches.length > 0}
      {#await import("./SearchLinks.svelte") then { default: SearchLinks }}<SearchLinks />{/await}
    {/if}
    {#if sharedAccounts().length > 0}
      {#await import("../sharing/AccountLinks.svelte") then { default: AccountLinks }}<AccountLinks />{/await}
    {/if}
  {/if}
  <StorageUse />
  {@render children()}
</nav>

<style>
  nav {
    grid-area: side;
    min-height: 0;
    overflow-y: auto;
    padding: var(--space-1) var(--space-3) var(--space-5);
  }
  .brand {
    margin-block-end: var(--space-4);
    padding-inline: var(--space-1);
  }
  .compose {
    display: grid;
    margin-block-end: var(--space-4);
  }
  .compose :global(button) {
    min-height: 42px;
    font-weight: 600;
  }
  .address {
    padding-inline: var(--space-3);
  }
  .scrim {
    display: none;
  }
  @media (width < 1080px) {
    nav {
      position: fixed;
      inset-block: 0;
      inset-inline-start: 0;
      z-index: 30;
      width: min(290px, 86vw);
      padding-block-start: var(--space-4);
      background: var(--back);
      box-shadow: var(--shadow);
      visibility: hidden;
      translate: -100%;
      transition:
        translate 160ms ease-out,
        visibility 160ms;
    }
    :global([dir="rtl"]) nav {
      translate: 100%;
    }
    nav.open.open {
      visibility: visible;
      translate: 0;
    }
    .scrim {
      display: block;
      position: fixed;
      inset: 0;
      z-index: 29;
      background: var(--scrim);
    }
  }
  @media print {
    nav {
      display: none;
    }
  }
</style>
