<!-- The contacts of an attached vCard file, to choose and import. Those that seem to exist are not ticked. -->
<script lang="ts">
  import { onMount } from "svelte";
  import BookField from "../contacts/BookField.svelte";
  import { books } from "../contacts/books.svelte";
  import { DEFAULT_BOOK } from "../contacts/card";
  import ImportDialog from "../contacts/ImportDialog.svelte";
  import { readCards } from "../contacts/server";
  import { JmapError, type BodyPart } from "../jmap/client";
  import { request } from "../jmap/transport";
  import { fileName, fileUrl } from "../parts/files";
  import { t, type Key } from "../text";
  import Button from "../ui/Button.svelte";
  import { finishDelayed } from "../ui/delayed";
  import Dialog from "../ui/Dialog.svelte";
  import { findLikenesses, labelOf, readPreviews, type Likeness, type Preview } from "./preview";

  let { part, close }: { part: BodyPart; close: () => void } = $props();
  const FILE_BYTES_MAX = 5_000_000;
  const CARDS_MAX = 1_000;
  const COMPARED = ["name", "nicknames", "organizations", "emails", "phones"];

  let cards = $state.raw<(Preview & { likeness?: Likeness })[]>();
  let failure = $state<Key | null>(null);
  /** Places in the file, counted from 1. */
  let numbers = $state<number[]>([]);
  let bookId = $state(DEFAULT_BOOK);
  let chosen = $state.raw<File>();

  /** Returns why there is nothing to choose from, or `null`. */
  async function read(): Promise<Key | null> {
    if (part.size > FILE_BYTES_MAX) return "vcard.tooMany";
    const response = await request(fileUrl(part), {}, { repeatable: true });
    if (!response.ok) throw new JmapError("other");
    const previews = readPreviews(new Uint8Array(await response.arrayBuffer()));
    if (previews.length === 0) return "vcard.nothing";
    if (previews.length > CARDS_MAX) return "vcard.tooMany";

    await finishDelayed();
    const [contacts] = await Promise.all([readCards(COMPARED), books.refresh()]);
    const likenesses = findLikenesses(previews, contacts.list);
    cards = previews.map((preview, index) => ({ ...preview, likeness: likenesses[index] }));
    numbers = cards.flatMap(({ fault, likeness }, index) => (fault || likeness ? [] : [index + 1]));
    return null;
  }

  async function load() {
    failure = null;
    failure = await read().catch((): Key => "vcard.failed");
  }
  onMount(load);

  function tick(number: number, isTicked: boolean) {
    numbers = isTicked ? [...numbers, number] : numbers.filter((other) => other !== number);
  }

  function add() {
    numbers.sort((one, other) => one - other);
    const lines = numbers.flatMap((number) => [cards![number - 1].bytes, "\r\n"]);
    chosen = new File(lines, fileName(part));
  }
</script>

{#if chosen}
  <ImportDialog file={chosen} {bookId} {numbers} {close} />
{:else}
  <Dialog title={t("person.add")} {close}>
    {#if failure}
      <p role="alert">{t(failure)}</p>
    {:else if !cards}
      <p aria-busy="true">{t("ui.loading")}</p>
    {:else}
      <ul>
        {#each cards as card, index (index)}
          <li>
            <label>
              <input
                type="checkbox"
                bind:checked={() => numbers.includes(index + 1), (isTicked) => tick(index + 1, isTicked)}
                disabled={Boolean(card.fault)}
              />
              <strong><bdi>{labelOf(card) || t("contacts.unnamed")}</bdi></strong>
              {#each [...card.emails, ...card.phones] as line, at (at)}<small><bdi>{line}</bdi></small>{/each}
              {#if card.fault}
                <small class="fault">
                  {t("vcard.broken", { reason: t(`contacts.import.${card.fault}`) })}
                </small>
              {:else if card.likeness?.kind === "contact"}
                <small class="like">{t("vcard.like", { name: card.likeness.name })}</small>
              {:else if card.likeness}
                <small class="like">{t("vcard.repeated")}</small>
              {/if}
            </label>
          </li>
        {/each}
      </ul>
      <BookField bind:value={bookId} />
    {/if}
    {#snippet actions()}
      {#if failure === "vcard.failed"}<Button onclick={load}>{t("ui.retry")}</Button>{/if}
      <Button onclick={close}>{t(failure ? "ui.close" : "ui.cancel")}</Button>
      {#if cards}
        <Button kind="primary" disabled={numbers.length === 0} onclick={add}>
          {numbers.length > 0 ? t("vcard.add", { count: numbers.length }) : t("person.add")}
        </Button>
      {/if}
    {/snippet}
  </Dialog>
{/if}

<style>
  ul {
    display: grid;
    gap: var(--space-4);
  }
  ul:not(:last-child) {
    margin-block-end: var(--space-4);
  }
  label {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    column-gap: var(--space-3);
    overflow-wrap: anywhere;
  }
  strong {
    font-weight: 600;
  }
  small {
    grid-column: 2;
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  .like {
    justify-self: start;
    margin-block-start: var(--space-1);
    padding: 2px var(--space-2);
    border-radius: var(--radius-s);
    background: var(--notice-back);
    color: var(--notice-ink);
  }
  .fault {
    color: var(--danger);
  }
</style>
