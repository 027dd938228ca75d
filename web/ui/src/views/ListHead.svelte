<!-- Name of the list, how much is in it, and how it is sorted. -->
<script lang="ts">
  import ArrowDownWideNarrow from "@lucide/svelte/icons/arrow-down-wide-narrow";
  import Bookmark from "@lucide/svelte/icons/bookmark";
  import ListChecks from "@lucide/svelte/icons/list-checks";
  import PanelRight from "@lucide/svelte/icons/panel-right";
  import ExpiryLine from "../expiry/ExpiryLine.svelte";
  import { hasRetention } from "../expiry/retention";
  import { jmap } from "../jmap/client";
  import { labels } from "../labels/labels.svelte";
  import { isShown, searchFor } from "../labels/links";
  import type { SortKey } from "../mail/list.svelte";
  import { route } from "../mail/route.svelte";
  import { view } from "../mail/view.svelte";
  import { sharedAddress } from "../sharing/accounts.svelte";
  import { may } from "../sharing/rights";
  import { t, type Key } from "../text";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import { isPhone } from "../ui/layout.svelte";
  import Menu, { type MenuItem } from "../ui/Menu.svelte";
  import { preferences, setPreferences } from "../ui/preferences.svelte";
  import { openDialog } from "./dialogs.svelte";
  import { loadSpam } from "./onDemand";
  import SearchChips from "./SearchChips.svelte";

  let { title }: { title: string } = $props();
  const SORTS: [SortKey, Key][] = [
    ["newest", "list.newest"],
    ["oldest", "list.oldest"],
    ["unread", "list.byUnread"],
    ["flagged", "list.byFlagged"],
    ["from", "list.byFrom"],
    ["subject", "list.bySubject"],
    ["size", "list.bySize"],
  ];
  const items = $derived<MenuItem[]>([
    ...SORTS.map(([sort, key]) => ({
      label: t(key),
      checked: view.sort === sort,
      run: () => (view.sort = sort),
    })),
    {
      label: t("list.conversations"),
      checked: preferences.conversations,
      separated: true,
      run: () => void setPreferences({ conversations: !preferences.conversations }),
    },
  ]);
  const layouts = $derived<MenuItem[]>([
    ...(["right", "below", "off"] as const).map((readerPlace) => ({
      label: t(`reader.place.${readerPlace}`),
      checked: preferences.readerPlace === readerPlace,
      run: () => void setPreferences({ readerPlace }),
    })),
    {
      label: t("layout.oneLine"),
      checked: preferences.listStyle === "one-line",
      separated: true,
      run: () => void setPreferences({ listStyle: preferences.listStyle === "auto" ? "one-line" : "auto" }),
    },
  ]);
  const total = $derived(
    t(view.list.source.collapseThreads ? "list.totalConversations" : "list.total", {
      count: view.list.total,
    }),
  );
  const here = $derived(route());
  const saved = $derived(preferences.searches.find(({ text }) => isShown(text)));
  const name = $derived(
    (saved ?? labels().find((label) => here.kind === "search" && here.text === searchFor(label)))?.name,
  );
  const isBin = $derived(["trash", "junk"].includes(view.mailbox?.role ?? ""));

  function emptyFolder() {
    view.selectAll();
    openDialog({ kind: "destroy", count: view.list.total });
  }
</script>

<header>
  <div>
    <h2><bdi>{here.kind === "search" ? (name ?? t("search.results", { text: here.text })) : title}</bdi></h2>
    <p role="status">
      {#if jmap.isShared}<bdi>{sharedAddress()}</bdi> ·{/if}
      {view.list.phase === "ready" ? total : ""}
    </p>
  </div>
  {#if view.list.total > 0 && isBin && may("mayRemoveItems")}
    <Button onclick={emptyFolder}>{t("list.emptyFolder")}</Button>
  {/if}
  {#if here.kind === "search"}
    <IconButton
      label={t("saved.save")}
      onclick={() => openDialog({ kind: "search", search: saved ?? { name: "", text: here.text } })}
    >
      <Bookmark size={19} fill={saved ? "currentColor" : "none"} />
    </IconButton>
  {/if}
  {#if view.list.total > 0}
    <IconButton label={t("list.selectAll")} shortcut="*" onclick={() => view.selectList()}>
      <ListChecks size={19} />
    </IconButton>
  {/if}
  <Menu label={t("list.sort")} {items}><ArrowDownWideNarrow size={19} /></Menu>
  {#if !isPhone()}
    <Menu label={t("layout.title")} heading={t("layout.reader")} items={layouts}>
      <PanelRight size={19} />
    </Menu>
  {/if}
</header>
{#if view.mailbox?.role === "trash" && !jmap.isShared}<a href="#/settings/deleted">
    {t("deleted.title")}
  </a>{/if}
{#if view.mailbox && hasRetention(view.mailbox)}<ExpiryLine mailbox={view.mailbox} />{/if}
{#if view.mailbox?.role === "junk"}{#await loadSpam() then spam}<spam.TrainingLine />{/await}{/if}
{#if here.kind === "search"}<SearchChips text={here.text} />{/if}

<style>
  header {
    display: flex;
    align-items: center;
    min-height: 48px;
    padding-inline: var(--space-4) var(--space-2);
    border-block-end: 1px solid var(--line);
  }
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    column-gap: var(--space-2);
    flex: 1;
    min-width: 0;
  }
  h2 {
    overflow: hidden;
    font: 700 1.25rem / 1.25 var(--font-title);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  p {
    color: var(--ink-3);
    font-size: var(--text-s);
    line-height: 1.3;
  }
  a {
    display: block;
    padding: var(--space-2) var(--space-4);
    border-block-end: 1px solid var(--line);
    color: var(--accent-ink);
    font-size: var(--text-s);
  }
</style>
