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
  import { closeOnBack } from "../ui/back";
  import { brand } from "../ui/brand.svelte";
  import { isPhone, paneSizes, type Pane } from "../ui/layout.svelte";
  import Menu from "../ui/Menu.svelte";
  import { preferences } from "../ui/preferences.svelte";
  import { menus } from "./contextMenu.svelte";
  import { dialogs } from "./dialogs.svelte";
  import { guidance, loadGuidance } from "./guidance.svelte";
  import ListPane from "./ListPane.svelte";
  import {
    composeLinked,
    loadCalendar,
    loadContacts,
    loadReminders,
    loadSettings,
    loadSplitter,
    recoverMessages,
  } from "./onDemand";
  import Reader from "./Reader.svelte";
  import { session } from "./session.svelte";
  import { onKeydown } from "./shortcuts";
  import Sidebar from "./Sidebar.svelte";
  import Switcher from "./Switcher.svelte";
  import TopBar from "./TopBar.svelte";

  /** Reminders and splitters are loaded once the inbox is there. A hidden tab paints nothing, but reminds too. */
  const EXTRAS_DELAY_MS = 2_000;
  let isDrawerOpen = $state(false);
  let Reminders = $state<Component>();
  let Splitter = $state<Component<{ pane: Pane }>>();
  const here = $derived(route());
  const emailId = $derived(isMail(here) ? here.emailId : undefined);
  const isReading = $derived(
    emailId !== undefined || (here.kind === "contacts" && here.cardId !== undefined),
  );
  /** Contacts keep their card beside the list. */
  const place = $derived(isPhone() ? "off" : isMail(here) ? preferences.readerPlace : "right");
  const sizeOf = (pane: Pane) => (paneSizes[pane] ? `${paneSizes[pane]}px` : undefined);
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
    const timer = setTimeout(() => {
      void loadReminders().then((loaded) => (Reminders = loaded));
      void loadSplitter().then((loaded) => (Splitter = loaded));
    }, EXTRAS_DELAY_MS);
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
  $effect(() => (isDrawerOpen ? closeOnBack(() => (isDrawerOpen = false)) : undefined));
  // Not before a node has answered: without a connection, the attempt would show an error.
  $effect(() => {
    if (session.isLoaded && !(isMail(here) && view.list.phase === "loading")) void loadGuidance();
  });
  $effect(() => {
    if (session.connection === "reconnecting") void showCopiedList(view.list);
  });
</script>

<svelte:head>
  <title>{unread > 0 ? `(${unread}) ` : ""}{title}{brand().name ? ` · ${brand().name}` : ""}</title>
</svelte:head>
<svelte:window onkeydown={onKeydown} />

{#snippet edge()}
  {#if Splitter && place !== "off"}{#key place}<Splitter pane={place} />{/key}{/if}
{/snippet}

<div
  class={["shell", place, { reading: isReading, wide: here.kind === "contacts" }]}
  style:--side-size={sizeOf("side")}
  style:--list-size={place === "off" ? undefined : sizeOf(place)}
>
  <TopBar openDrawer={() => (isDrawerOpen = true)} />
  <Switcher />
  {#if here.kind !== "contacts"}
    <Sidebar isOpen={isDrawerOpen} close={() => (isDrawerOpen = false)}>
      {#if Splitter}<Splitter pane="side" />{/if}
    </Sidebar>
  {/if}
  {#if Reminders}<Reminders />{/if}
  <guidance.parts.AwayNotices />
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
        {@render edge()}
      {/await}
    </main>
  {:else}
    <main>
      <h1 class="hidden-label">{title}</h1>
      <ListPane {title} />
      {@render edge()}
      <Reader {emailId} />
    </main>
  {/if}
</div>
{#if menus.open}
  <aside aria-label={t("menu.title")}>
    <Menu label={t("menu.title")} {...menus.open} onclose={() => (menus.open = null)} />
  </aside>
{/if}
{#if dialogs.open}
  {#await import("./Dialogs.svelte") then { default: Dialogs }}<Dialogs />{/await}
{/if}

<style>
  :global(:root) {
    /* What is fixed at the lower edge: the switcher of a phone, and the titles of compose/Dock.svelte. */
    --bottom-bars: calc(var(--tab-bar) + var(--drafts-bar, 0px));
    --tab-bar: 0px;
  }
  .shell {
    --top-bar: 52px;
    --rail: 68px;
    --side: min(var(--side-size, 236px), 100vw - 800px);
    display: grid;
    grid-template:
      "apps top top" auto
      "apps side reminders" auto
      "apps side notice" auto
      "apps side main" minmax(0, 1fr)
      / var(--rail) var(--side) minmax(0, 1fr);
    height: 100dvh;
  }
  .wide {
    grid-template-columns: var(--rail) var(--space-3) minmax(0, 1fr);
  }
  main {
    grid-area: main;
    display: grid;
    grid-template: "list reader" minmax(0, 1fr) / clamp(320px, var(--list-size, 38%), 100% - 360px) minmax(
        0,
        1fr
      );
    min-height: 0;
    margin-block-end: var(--drafts-bar, 0);
    margin-inline-end: var(--space-3);
    overflow: hidden;
    border-start-start-radius: var(--radius-l);
    border-start-end-radius: var(--radius-l);
    background: var(--surface);
    box-shadow: 0 0 0 1px var(--line);
  }
  main > :global(.list-pane) {
    grid-area: list;
  }
  main > :global(.reader) {
    grid-area: reader;
  }
  .below main {
    grid-template:
      "list" clamp(160px, var(--list-size, 40%), 100% - 200px)
      "reader" minmax(0, 1fr) / minmax(0, 1fr);
  }
  .below main > :global(.list-pane) {
    border-inline-end: 0;
    border-block-end: 1px solid var(--line);
  }
  .off main {
    grid-template: "list" minmax(0, 1fr) / minmax(0, 1fr);
  }
  /* The hidden list keeps its size, so that it stays where it was scrolled to and follows the reader. */
  .off main > :global(:is(.list-pane, .reader)) {
    grid-area: list;
    border-inline-end: 0;
  }
  .off.reading main > :global(.list-pane),
  .off:not(.reading) main > :global(.reader) {
    visibility: hidden;
  }
  .scheduled,
  .settings {
    display: block;
    overflow: auto;
  }
  @media (width < 1080px) {
    .shell {
      --side: var(--space-3);
    }
  }
  @media (width < 760px) {
    :global(:root) {
      --tab-bar: calc(56px + env(safe-area-inset-bottom));
    }
    .shell {
      grid-template: "top" auto "reminders" auto "notice" auto "main" minmax(0, 1fr) "apps" auto / minmax(
          0,
          1fr
        );
    }
    main {
      margin-inline: 0;
      border-radius: 0;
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
