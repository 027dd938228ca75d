<!-- A card with everything that can be done from it. -->
<script lang="ts">
  import ArrowLeft from "@lucide/svelte/icons/arrow-left";
  import Mail from "@lucide/svelte/icons/mail";
  import Pencil from "@lucide/svelte/icons/pencil";
  import Trash from "@lucide/svelte/icons/trash";
  import { untrack } from "svelte";
  import { expandGroup } from "../compose/people";
  import { go } from "../mail/route.svelte";
  import { dayOf } from "../text";
  import Avatar from "../ui/Avatar.svelte";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import { compose } from "../views/onDemand";
  import { openCard, removeCard } from "./actions";
  import { book } from "./book.svelte";
  import { bookName, books } from "./books.svelte";
  import {
    addressLines,
    asPerson,
    bookOf,
    cardName,
    clean,
    company,
    items,
    keywords,
    mailto,
    mailtoAll,
    photoOf,
    type Card,
  } from "./card";
  import { birthday, dateParts } from "./form";
  import GroupDialog from "./GroupDialog.svelte";
  import { addressMembers, isGroup, membersOf, recipientsOf } from "./groups";
  import { placeName } from "./places";
  import { readCard } from "./server";
  import { t } from "./text";

  let { card }: { card: Card } = $props();
  const name = $derived(cardName(card) || t("contacts.unnamed"));
  const work = $derived(
    [clean(items(card.titles)[0]?.name), company(card)].filter((text) => text && text !== name).join(" · "),
  );
  /** With picture, birthday and links, which the list does not have. */
  let whole = $state.raw<Card | null>(null);
  const photo = $derived(whole && photoOf(whole));
  const born = $derived(whole && dateParts(birthday(whole)));
  const members = $derived(membersOf(card, book.cards));
  const recipients = $derived(recipientsOf([card], book.cards));
  const home = $derived(books.all.length > 1 ? books.get(bookOf(card)) : undefined);
  let isEditingGroup = $state(false);
  const groups = $derived([
    ...keywords(card),
    ...book.cards.filter((other) => membersOf(other, [card]).length > 0).map(cardName),
  ]);

  $effect(() => {
    const { id } = card;
    untrack(() => whole?.id !== id && (whole = null));
    readCard(id).then(
      (read) => card?.id === id && (whole = read ?? null),
      () => undefined,
    );
  });

  const write = (address: string) => compose({ kind: "mailto", href: mailto(card, address) });
  const isSafe = (uri: string) => /^https?:/i.test(uri);
</script>

<div class="toolbar" role="toolbar" aria-label={t("contacts.card")}>
  <span class="back">
    <IconButton label={t("ui.back")} onclick={() => openCard()}>
      <ArrowLeft size={20} class="flips" />
    </IconButton>
  </span>
  <IconButton
    label={t(isGroup(card) ? "contacts.editGroup" : "contacts.edit")}
    onclick={() =>
      isGroup(card) ? (isEditingGroup = true) : go({ kind: "contacts", cardId: card.id, isEdited: true })}
  >
    <Pencil size={18} />
  </IconButton>
  <IconButton
    label={t(isGroup(card) ? "contacts.deleteGroup" : "contacts.delete")}
    onclick={() => removeCard(card.id)}
  >
    <Trash size={18} />
  </IconButton>
</div>

<article>
  <header>
    {#if photo}<img src={photo} alt="" />{:else}<Avatar person={asPerson(card)} size={72} />{/if}
    <div>
      <h2><bdi>{name}</bdi></h2>
      {#if work}<p><bdi>{work}</bdi></p>{/if}
    </div>
  </header>
  {#if recipients.addresses.length > 0}
    <Button
      kind="primary"
      onclick={() => compose({ kind: "mailto", href: mailtoAll(expandGroup(recipients)) })}
    >
      <Mail size={17} />{t("contacts.write")}
    </Button>
  {/if}
  <dl>
    {#each items(card.emails) as item}
      <dt>{placeName(item, "contacts.email")}</dt>
      <dd>
        <button class="link" onclick={() => write(item.address)}><bdi>{clean(item.address)}</bdi></button>
      </dd>
    {/each}
    {#each items(card.phones) as item}
      <dt>{placeName(item, "contacts.phone")}</dt>
      <dd>
        <a href="tel:{String(item.number).replace(/[^\d+*#]/g, '')}"><bdi>{clean(item.number)}</bdi></a>
      </dd>
    {/each}
    {#each items(card.addresses) as item}
      <dt>{placeName(item, "contacts.address")}</dt>
      <dd>
        {#each addressLines(item) as line}<bdi class="line">{line}</bdi>{/each}
      </dd>
    {/each}
    {#if born?.day || born?.year}
      <dt>{t("contacts.birthday")}</dt>
      <dd>{dayOf(born)}</dd>
    {/if}
    {#each items(whole?.links).filter(({ uri }) => isSafe(uri)) as { uri }}
      <dt>{t("contacts.website")}</dt>
      <dd><a href={uri} target="_blank" rel="noopener noreferrer"><bdi>{clean(uri)}</bdi></a></dd>
    {/each}
    {#if home}
      <dt>{t("books.book")}</dt>
      <dd><bdi>{bookName(home)}</bdi></dd>
    {/if}
    {#if groups.length > 0}
      <dt>{t("contacts.groups")}</dt>
      <dd><bdi>{clean(groups.join(", "))}</bdi></dd>
    {/if}
    {#each members as member (member.id)}
      <dt>{t("contacts.member")}</dt>
      <dd>
        <button class="link" onclick={() => openCard(member.id)}>
          <bdi>{cardName(member) || t("contacts.unnamed")}</bdi>
        </button>
      </dd>
    {/each}
    {#each addressMembers(card) as address}
      <dt>{t("contacts.member")}</dt>
      <dd><bdi>{clean(address)}</bdi></dd>
    {/each}
    {#each items(card.notes) as { note }}
      <dt>{t("contacts.note")}</dt>
      <dd class="note" dir="auto">{clean(note)}</dd>
    {/each}
  </dl>
</article>
{#if isEditingGroup}<GroupDialog group={card} close={() => (isEditingGroup = false)} />{/if}

<style>
  .toolbar {
    display: flex;
    align-items: center;
    min-height: 52px;
    padding-inline: var(--space-3);
    border-block-end: 1px solid var(--line);
  }
  .back {
    display: none;
  }
  article {
    display: grid;
    justify-items: start;
    gap: var(--space-5);
    max-width: 680px;
    padding: var(--space-5);
  }
  header {
    display: flex;
    align-items: center;
    gap: var(--space-4);
    max-width: 100%;
  }
  header div {
    min-width: 0;
  }
  img {
    flex: none;
    width: 72px;
    height: 72px;
    border-radius: 50%;
    object-fit: cover;
  }
  h2 {
    font: 700 var(--text-xl) / 1.3 var(--font-title);
    overflow-wrap: anywhere;
  }
  header p {
    color: var(--ink-2);
    overflow-wrap: anywhere;
  }
  dl {
    display: grid;
    grid-template-columns: minmax(88px, auto) minmax(0, 1fr);
    gap: var(--space-3) var(--space-5);
    width: 100%;
  }
  dt {
    max-width: 160px;
    color: var(--ink-3);
    font-size: var(--text-s);
    line-height: 1.65;
    overflow-wrap: anywhere;
  }
  dd {
    overflow-wrap: anywhere;
  }
  .link {
    color: var(--accent-ink);
    overflow-wrap: anywhere;
  }
  .link:hover {
    text-decoration: underline;
  }
  dd a {
    text-decoration: none;
  }
  dd a:hover {
    text-decoration: underline;
  }
  /* On the side of the page, whatever the direction of the text. */
  .line,
  .note {
    display: block;
    text-align: match-parent;
  }
  .note {
    white-space: pre-wrap;
  }
  @media (width < 760px) {
    .back {
      display: block;
    }
    article {
      padding: var(--space-4);
    }
  }
</style>
