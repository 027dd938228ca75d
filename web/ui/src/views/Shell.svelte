<!-- The page of a logged-in user: folders, list and reader; one at a time on a phone. -->
<script lang="ts">
  import { onMount, type Component } from "svelte";
  import { jmap } from "../jmap/client";
  import { mailboxes, mailboxName } from "../mail/mailboxes.svelte";
  import { notifyOfNewMail } from "../mail/notify";
  import { noticeOpening } from "../mail/openings";
  import { isMail, route } from "../mail/route.svelte";
  import { followScheduled } from "../mail/scheduled.svelte";
  import { onEmailChanges, startSync } from "../mail/sync.svelte";
  import { view } from "../mail/view.svelte";
  import { showCopiedList } from "../offline/reading";
  import { followDevice } from "../offline/register";
  import { t } from "../text";
  import Menu from "../ui/Menu.svelte";
  import { menus } from "./contextMenu.svelte";
  import { dialogs } from "./dialogs.svelte";
  import ListPane from "./ListPane.svelte";
  import {
    composeLinked,
    loadCalendar,
    loadContacts,
    loadReminders,
    loadSettings,
    recoverMessages,
  } from "./onDemand";
  import Reader from "./Reader.svelte";
  import { session } from "./session.svelte";
  import { onKeydown } from "./shortcuts";
  import Sidebar from "./Sidebar.svelte";
  import TopBar from "./TopBar.svelte";

  /** Reminders are loaded once the inbox is there. A hidden tab paints nothing, but reminds too. */
  const REMINDERS_DELAY_MS = 2_000;
  let isDrawerOpen = $state(false);
  let Reminders = $state<Component>();
  const here = $derived(route());
  const emailId = $derived(isMail(here) ? here.emailId : undefined);
  const isReading = $derived(
    emailId !== undefined || (here.kind === "contacts" && here.cardId !== undefined),
  );
  const title = $derived.by(() => {
    if (here.kind === "search") return t("search.title");
    if (here.kind === "scheduled") return t("scheduled.folder");
    if (here.kind === "contacts" || here.kind === "calendar") return t(`nav.${here.kind}`);
    return view.mailbox ? mailboxName(view.mailbox) : t("app.name");
  });
  const unread = $derived(mailboxes.byRole("inbox")?.unreadEmails ?? 0);

  const needsOwnAccount = $derived(jmap.isShared && ["settings", "scheduled"].includes(here.kind));

  $effect(() => {
    if (needsOwnAccount) location.replace(`/${location.hash}`);
  });
  onMount(() => {
    void recoverMessages();
    void noticeOpening();
    const timer = setTimeout(
      () => void loadReminders().then((loaded) => (Reminders = loaded)),
      REMINDERS_DELAY_MS,
    );
    const stops = [
      () => clearTimeout(timer),
      startSync(),
      followDevice(),
      followScheduled(),
      onEmailChanges((changes) => {
        void view.list.refresh();
        if (changes) void notifyOfNewMail(changes.created);
      }),
    ];
    return () => stops.forEach((stop) => stop());
  });
  // Before rendering, so that the node answers meanwhile.
  $effect.pre(() => view.open(here));
  $effect(() => {
    void here;
    isDrawerOpen = false;
    menus.open = null;
    composeLinked();
  });
  $effect(() => {
    if (session.connection === "reconnecting") void showCopiedList(view.list);
  });
</script>

<svelte:head><title>{unread > 0 ? `(${unread}) ` : ""}{title}</title></svelte:head>
<svelte:window onkeydown={onKeydown} />

<div class="shell" class:reading={isReading}>
  <TopBar openDrawer={() => (isDrawerOpen = true)} />
  <Sidebar isOpen={isDrawerOpen} close={() => (isDrawerOpen = false)} />
  {#if needsOwnAccount}
    <main></main>
  {:else if here.kind === "settings"}
    <main class="settings">
      {#await loadSettings() then Settings}
        <Settings section={here.section} close={() => history.back()} />
      {/await}
    </main>
  {:else if here.kind === "scheduled"}
    <main class="scheduled">
      {#await import("../compose/ScheduledFolder.svelte") then { default: Folder }}<Folder />{/await}
    </main>
  {:else if here.kind === "calendar"}
    <main>
      <h1 class="hidden-label">{title}</h1>
      {#await loadCalendar() then { default: Calendar }}<Calendar />{/await}
    </main>
  {:else if here.kind === "contacts"}
    <main>
      <h1 class="hidden-label">{title}</h1>
      {#await loadContacts() then Contacts}
        <Contacts cardId={here.cardId} isEdited={here.isEdited} />
      {/await}
    </main>
  {:else}
    <main>
      <h1 class="hidden-label">{title}</h1>
      <ListPane {title} />
      <Reader {emailId} />
    </main>
  {/if}
</div>
{#if menus.open}
  <aside aria-label={t("menu.title")}>
    <Menu label={t("menu.title")} {...menus.open} onclose={() => (menus.open = null)} />
  </aside>
{/if}
{#if Reminders}<Reminders />{/if}
{#if dialogs.open}
  {#await import("./Dialogs.svelte") then { default: Dialogs }}<Dialogs />{/await}
{/if}

<style>
  .shell {
    display: grid;
    grid-template: "top top" auto "side main" minmax(0, 1fr) / 236px minmax(0, 1fr);
    height: 100dvh;
  }
  main {
    grid-area: main;
    display: grid;
    grid-template-columns: minmax(320px, 38%) minmax(0, 1fr);
    min-height: 0;
    margin-inline-end: var(--space-3);
    overflow: hidden;
    border-start-start-radius: 14px;
    border-start-end-radius: 14px;
    background: var(--surface);
    box-shadow: 0 0 0 1px var(--line);
  }
  .scheduled,
  .settings {
    display: block;
    overflow: auto;
  }
  @media (width < 1080px) {
    .shell {
      grid-template-columns: 0 minmax(0, 1fr);
    }
    main {
      margin-inline-start: var(--space-3);
    }
  }
  @media (width < 760px) {
    main {
      grid-template-columns: minmax(0, 1fr);
      margin-inline: 0;
      border-radius: 0;
    }
    .reading main > :global(.list-pane),
    .shell:not(.reading) main > :global(.reader) {
      display: none;
    }
  }
  @media print {
    .shell,
    main {
      display: block;
      height: auto;
      overflow: visible;
      box-shadow: none;
    }
  }
</style>
