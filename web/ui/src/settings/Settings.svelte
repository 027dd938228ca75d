<!-- The settings: a list of sections and the chosen one. -->
<script lang="ts">
  import ArchiveRestore from "@lucide/svelte/icons/archive-arrow-up";
  import ArrowLeft from "@lucide/svelte/icons/arrow-left";
  import Filter from "@lucide/svelte/icons/list-filter";
  import Folder from "@lucide/svelte/icons/folder";
  import PenLine from "@lucide/svelte/icons/pen-line";
  import Plane from "@lucide/svelte/icons/plane";
  import Shield from "@lucide/svelte/icons/shield";
  import SlidersHorizontal from "@lucide/svelte/icons/sliders-horizontal";
  import Smartphone from "@lucide/svelte/icons/smartphone";
  import VenetianMask from "@lucide/svelte/icons/venetian-mask";
  import Filters from "../filters/Filters.svelte";
  import Masked from "../masked/Masked.svelte";
  import { t } from "../masked/text";
  import IconButton from "../ui/IconButton.svelte";
  import Connect from "./Connect.svelte";
  import ConsoleLink from "./ConsoleLink.svelte";
  import DeletedMail from "./DeletedMail.svelte";
  import Folders from "./Folders.svelte";
  import General from "./General.svelte";
  import Identities from "./Identities.svelte";
  import { noticeOpening } from "../mail/openings";
  import Security from "./Security.svelte";
  import Vacation from "./Vacation.svelte";

  interface Props {
    section: string;
    close: () => void;
  }
  let { section, close }: Props = $props();
  const sections = {
    general: { icon: SlidersHorizontal, view: General, label: "settings.general" },
    folders: { icon: Folder, view: Folders, label: "settings.folders" },
    filters: { icon: Filter, view: Filters, label: "settings.filters" },
    identities: { icon: PenLine, view: Identities, label: "settings.identities" },
    masked: { icon: VenetianMask, view: Masked, label: "masked.title" },
    vacation: { icon: Plane, view: Vacation, label: "settings.vacation" },
    deleted: { icon: ArchiveRestore, view: DeletedMail, label: "settings.deleted" },
    connect: { icon: Smartphone, view: Connect, label: "programs.title" },
    security: { icon: Shield, view: Security, label: "settings.security" },
  } as const;
  const shown = $derived(section in sections ? (section as keyof typeof sections) : "general");
  const Shown = $derived(sections[shown].view);
  let nav: HTMLElement;
  void noticeOpening();

  // On a phone the sections are a row that scrolls.
  $effect(() => {
    nav.querySelector(`[href$="/${shown}"]`)?.scrollIntoView({ block: "nearest", inline: "center" });
  });
</script>

<div class="settings">
  <header>
    <IconButton label={t("ui.back")} onclick={close}><ArrowLeft size={18} /></IconButton>
    <h1>{t("settings.title")}</h1>
    <ConsoleLink />
  </header>
  <nav bind:this={nav} aria-label={t("settings.title")}>
    {#each Object.entries(sections) as [name, { icon: Icon, label }] (name)}
      <a href="#/settings/{name}" aria-current={name === shown ? "page" : undefined}>
        <Icon size={16} />{t(label)}
      </a>
    {/each}
  </nav>
  <div class="section"><Shown /></div>
</div>

<style>
  .settings {
    display: grid;
    grid-template: auto 1fr / 232px minmax(0, 1fr);
    min-height: 100%;
    background: var(--surface-2);
  }
  header {
    grid-column: 1 / -1;
    display: flex;
    align-items: center;
    gap: var(--space-2);
    padding: var(--space-3) var(--space-4);
  }
  h1 {
    font-size: var(--text-xl);
    font-weight: 600;
  }
  nav {
    display: flex;
    flex-direction: column;
    gap: 2px;
    padding: var(--space-2) var(--space-3);
  }
  a {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    min-height: var(--control);
    padding-inline: var(--space-3);
    border-radius: var(--radius);
    color: var(--ink);
    text-decoration: none;
    white-space: nowrap;
  }
  a:hover {
    background: var(--hover);
  }
  a[aria-current] {
    background: var(--selected);
    color: var(--accent-ink);
    font-weight: 600;
  }
  a :global(svg) {
    flex: none;
  }
  .section {
    max-width: 720px;
    padding: var(--space-2) var(--space-5) var(--space-6);
  }
  @media (max-width: 900px) {
    .settings {
      grid-template: auto auto 1fr / minmax(0, 1fr);
    }
    nav {
      flex-direction: row;
      overflow-x: auto;
      border-block-end: 1px solid var(--line);
    }
    .section {
      padding: var(--space-4);
    }
  }
</style>
