<!-- The contacts of all address books or of one, by name, with search as one types. -->
<script lang="ts">
  import Download from "@lucide/svelte/icons/download";
  import Ellipsis from "@lucide/svelte/icons/ellipsis-vertical";
  import Plus from "@lucide/svelte/icons/plus";
  import Upload from "@lucide/svelte/icons/upload";
  import Users from "@lucide/svelte/icons/users";
  import { untrack } from "svelte";
  import type { Id } from "../jmap/client";
  import { formatRoute, NEW_CARD } from "../mail/route.svelte";
  import { t } from "../guidance/text";
  import Avatar from "../ui/Avatar.svelte";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import Menu from "../ui/Menu.svelte";
  import { preferences } from "../ui/preferences.svelte";
  import VirtualList from "../ui/VirtualList.svelte";
  import { openCard } from "./actions";
  import { book } from "./book.svelte";
  import BookPicker from "./BookPicker.svelte";
  import { books } from "./books.svelte";
  import { asPerson, bookOf, cardName, company, firstEmail, matches, type Card } from "./card";
  import GroupDialog from "./GroupDialog.svelte";
  import { isGroup } from "./groups";
  import ImportDialog from "./ImportDialog.svelte";
  import { download } from "./vcard";

  let { cardId }: { cardId?: Id } = $props();
  const ROW_PX = { comfortable: 64, compact: 52 };
  let text = $state("");
  let file = $state.raw<File | null>(null);
  let isGrouping = $state(false);
  let picker: HTMLInputElement;
  let rows = $state<VirtualList>();
  const bookId = $derived(books.chosen?.id);
  const inBook = $derived(bookId ? book.cards.filter((card) => bookOf(card) === bookId) : book.cards);
  const shown = $derived(text.trim() ? inBook.filter((card) => matches(card, text)) : inBook);

  const items = $derived([
    { label: t("contacts.import"), icon: Upload, run: () => picker.click() },
    { label: t("contacts.export"), icon: Download, run: () => download("3.0", bookId), separated: true },
    { label: t("contacts.export4"), icon: Download, run: () => download("4.0", bookId) },
  ]);

  // The open card is on screen, also when it is new or the search has ended. Other changes of the list do not move it.
  $effect(() => {
    void [cardId, text, bookId, book.phase, rows];
    untrack(() => {
      const index = shown.findIndex(({ id }) => id === cardId);
      if (index >= 0) void rows?.reveal(index, false);
    });
  });

  /** What a row says below the name. */
  function remark(card: Card): string {
    if (isGroup(card)) return t("contacts.group");
    const name = cardName(card);
    return [firstEmail(card), company(card)].find((other) => other && other !== name) ?? "";
  }

  /** Arrow keys go from row to row, and from the search to the first one. */
  function move(event: KeyboardEvent) {
    const by = { ArrowDown: 1, ArrowUp: -1 }[event.key];
    if (!by || (event.target as HTMLElement).closest("[role=menu], select, dialog")) return;
    event.preventDefault();
    event.stopPropagation();
    const row = (event.target as HTMLElement).closest("li");
    const next = Number(row?.getAttribute("aria-posinset") ?? 0) - 1 + by;
    if (next >= 0 && next < shown.length) void rows?.reveal(next, true);
    else if (next < 0) document.getElementById("search-contacts")?.focus();
  }

  function choose() {
    file = picker.files?.[0] ?? null;
    picker.value = "";
  }
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions (the links in it are what has the focus) -->
<section class="list-pane" aria-label={t("contacts.list")} onkeydown={move}>
  <header>
    <div>
      <h2>{t("nav.contacts")}</h2>
      <p role="status">
        {#if book.phase === "ready"}{t("contacts.total", { count: shown.length })}{/if}
      </p>
    </div>
    <IconButton label={t("contacts.new")} onclick={() => openCard(NEW_CARD)}><Plus size={20} /></IconButton>
    <IconButton label={t("contacts.newGroup")} onclick={() => (isGrouping = true)}>
      <Users size={19} />
    </IconButton>
    <Menu label={t("contacts.more")} {items}><Ellipsis size={19} /></Menu>
  </header>
  <BookPicker />
  <search aria-label={t("contacts.search")}>
    <input
      id="search-contacts"
      type="search"
      aria-label={t("contacts.search")}
      placeholder={t("contacts.search")}
      autocomplete="off"
      bind:value={text}
    />
  </search>
  <input
    class="hidden-label"
    type="file"
    tabindex="-1"
    aria-label={t("contacts.import")}
    accept=".vcf,.vcard,.csv,text/vcard,text/csv"
    bind:this={picker}
    onchange={choose}
  />
  {#if book.phase === "failed"}
    <div class="empty" role="alert">
      <p>{t("contacts.failed")}</p>
      <Button onclick={() => book.refresh()}>{t("ui.retry")}</Button>
    </div>
  {:else if book.phase === "ready" && shown.length === 0}
    <div class="empty">
      {#if text.trim()}
        <p>{t("list.emptySearch")}</p>
      {:else}
        <p><b>{t("contacts.empty")}</b></p>
        <p>{t("empty.contacts")}</p>
        <Button kind="primary" onclick={() => openCard(NEW_CARD)}>
          <Plus size={17} />{t("contacts.new")}
        </Button>
        <Button onclick={() => picker.click()}><Upload size={17} />{t("contacts.import")}</Button>
      {/if}
    </div>
  {:else if book.phase === "ready"}
    <VirtualList
      bind:this={rows}
      count={shown.length}
      rowHeight={ROW_PX[preferences.density]}
      label={t("nav.contacts")}
      onrange={() => undefined}
    >
      {#snippet row(index)}
        {const card = $derived(shown[index])}
        {#if card}
          <a
            class="card"
            href={formatRoute({ kind: "contacts", cardId: card.id })}
            aria-current={card.id === cardId ? "true" : undefined}
          >
            <Avatar person={asPerson(card)} size={preferences.density === "compact" ? 32 : 38} />
            <span>
              <strong><bdi>{cardName(card) || t("contacts.unnamed")}</bdi></strong>
              <small><bdi>{remark(card)}</bdi></small>
            </span>
          </a>
        {/if}
      {/snippet}
    </VirtualList>
  {/if}
</section>
{#if isGrouping}<GroupDialog close={() => (isGrouping = false)} />{/if}
{#if file}<ImportDialog {file} bookId={books.target} close={() => (file = null)} />{/if}

<style>
  .list-pane {
    display: flex;
    flex-direction: column;
    min-width: 0;
    min-height: 0;
    border-inline-end: 1px solid var(--line);
  }
  header {
    display: flex;
    align-items: center;
    min-height: 60px;
    padding-inline: var(--space-4) var(--space-2);
  }
  header div {
    flex: 1;
    min-width: 0;
  }
  h2 {
    font: 700 1.25rem / 1.25 var(--font-title);
  }
  header p {
    min-height: 1.3em;
    color: var(--ink-3);
    font-size: var(--text-s);
    line-height: 1.3;
  }
  search {
    padding: 0 var(--space-4) var(--space-3);
    border-block-end: 1px solid var(--line);
  }
  input[type="search"] {
    width: 100%;
  }
  .card {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    height: 100%;
    padding-inline: var(--space-4);
    border-block-end: 1px solid var(--line);
    color: var(--ink);
    text-decoration: none;
  }
  .card:hover {
    background: var(--hover);
  }
  .card[aria-current] {
    background: var(--selected);
  }
  .card:focus-visible {
    outline-offset: -3px;
  }
  .card span {
    flex: 1;
    min-width: 0;
  }
  strong,
  small {
    display: block;
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  strong {
    font-weight: 600;
  }
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  .empty {
    display: grid;
    justify-items: center;
    gap: var(--space-3);
    padding: 12vh var(--space-5) 0;
    color: var(--ink-2);
    text-align: center;
  }
</style>
