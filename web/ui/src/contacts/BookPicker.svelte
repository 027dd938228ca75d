<!-- Narrows the list to one address book, and creates, renames and deletes books. -->
<script lang="ts">
  import Library from "@lucide/svelte/icons/library";
  import Pencil from "@lucide/svelte/icons/pencil";
  import Plus from "@lucide/svelte/icons/plus";
  import Trash from "@lucide/svelte/icons/trash";
  import FormDialog from "../settings/FormDialog.svelte";
  import { reasonOf } from "../settings/objects";
  import Menu, { type MenuItem } from "../ui/Menu.svelte";
  import TextField from "../ui/TextField.svelte";
  import { removeBook } from "./actions";
  import { book } from "./book.svelte";
  import { bookName, books, type AddressBook } from "./books.svelte";
  import { bookOf } from "./card";
  import { BOOK_NAME_CHARACTERS_MAX } from "./limits";
  import { t } from "./text";

  let naming = $state.raw<{ renamed?: AddressBook }>();
  let deleting = $state.raw<AddressBook>();
  let name = $state("");
  const current = $derived(books.all.length === 1 ? books.all[0] : books.chosen);

  const items = $derived.by(() => {
    const all: MenuItem[] = [{ label: t("books.new"), icon: Plus, run: () => askName() }];
    if (current) all.push({ label: t("books.rename"), icon: Pencil, run: () => askName(current) });
    if (current && !current.isDefault)
      all.push({ label: t("books.delete"), icon: Trash, danger: true, run: () => (deleting = current) });
    return all;
  });

  function askName(renamed?: AddressBook) {
    name = renamed ? bookName(renamed) : "";
    naming = { renamed };
  }

  function save(renamed?: AddressBook) {
    const saving = renamed ? books.rename(renamed.id, name.trim()) : books.create(name.trim());
    return saving.then(() => null, reasonOf);
  }
</script>

<div class="books">
  <select
    aria-label={t("books.book")}
    bind:value={() => current?.id ?? "", (id) => books.choose(id || undefined)}
  >
    {#if books.all.length !== 1}<option value="">{t("books.all")}</option>{/if}
    {#each books.options as [id, text] (id)}<option value={id}>{text}</option>{/each}
  </select>
  <Menu label={t("books.manage")} {items}><Library size={19} /></Menu>
</div>
{#if naming}
  {const { renamed } = $derived(naming)}
  <FormDialog
    title={t(renamed ? "books.rename" : "books.new")}
    close={() => (naming = undefined)}
    save={() => save(renamed)}
  >
    <TextField
      label={t("settings.name")}
      bind:value={name}
      pattern=".*\S.*"
      maxlength={BOOK_NAME_CHARACTERS_MAX}
      autocomplete="off"
      required
      autofocus
    />
  </FormDialog>
{/if}
{#if deleting}
  {const { id } = $derived(deleting)}
  <FormDialog
    title={t("books.deleteTitle", { name: bookName(deleting) })}
    close={() => (deleting = undefined)}
    save={() => removeBook(id)}
    submit={t("settings.delete")}
    disabled={book.phase !== "ready"}
  >
    <p>{t("books.deleteText", { count: book.cards.filter((card) => bookOf(card) === id).length })}</p>
  </FormDialog>
{/if}

<style>
  .books {
    display: flex;
    gap: var(--space-1);
    padding-block-end: var(--space-2);
    padding-inline: var(--space-4) var(--space-2);
  }
  select {
    flex: 1;
    min-width: 0;
  }
</style>
