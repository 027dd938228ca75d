<!-- The form of a new or known contact. What was typed is not lost when another view is opened. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import X from "@lucide/svelte/icons/x";
  import { onDestroy, onMount } from "svelte";
  import { go, NEW_CARD } from "../mail/route.svelte";
  import { monthNames, t } from "../text";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import TextArea from "../ui/TextArea.svelte";
  import TextField from "../ui/TextField.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { openCard, saveCard } from "./actions";
  import BookField from "./BookField.svelte";
  import { books } from "./books.svelte";
  import { bookOf, type Card, type Labelled } from "./card";
  import { toForm, type Line, type Place, type PlacedForm } from "./form";
  import { places } from "./places";
  import { readCard } from "./server";
  import { left } from "./unsaved";

  let { card }: { card: Card | null } = $props();
  const id = $props.id();
  /** With what the list does not have, such as the birthday. */
  let whole = $state.raw<Card | null>(null);
  let form = $state<PlacedForm>();
  let before = "";
  let failure = $state<string | null>(null);
  let isBusy = $state(false);
  let isDone = false;
  let element = $state<HTMLFormElement>();

  const PLACES: Record<"emails" | "phones" | "addresses", Place[]> = {
    emails: ["home", "work", "other"],
    phones: ["mobile", "home", "work", "fax", "other"],
    addresses: ["home", "work", "other"],
  };
  const months = $derived<[string, string][]>([
    ["", "–"],
    ...monthNames().map((name, at): [string, string] => [`${at + 1}`, name]),
  ]);
  const blank = (place: Place): Line => ({ id: null, place, value: "" });
  const blankAddress = { street: "", postcode: "", city: "", region: "", country: "" };

  onMount(async () => {
    try {
      whole = card && ((await readCard(card.id)) ?? card);
    } catch {
      failure = t("contacts.failed");
      return;
    }
    const fresh = { ...toForm(whole ?? {}), bookId: whole ? bookOf(whole) : books.target };
    if (fresh.emails.length === 0) fresh.emails.push(blank("other"));
    if (fresh.phones.length === 0) fresh.phones.push(blank("mobile"));
    before = JSON.stringify(fresh);
    const unsaved = left.take(card?.id);
    if (unsaved) whole = unsaved.card;
    form = unsaved?.form ?? fresh;
    queueMicrotask(() => element?.querySelector("input")?.focus());
  });

  onDestroy(() => {
    if (isDone || !form || JSON.stringify(form) === before) return;
    const cardId = card?.id;
    left.keep(whole, $state.snapshot(form));
    const run = () => go({ kind: "contacts", cardId: cardId ?? NEW_CARD, isEdited: cardId !== undefined });
    showToast(t("contacts.unsaved"), { action: { label: t("contacts.goOn"), run }, seconds: 20 });
  });

  async function save(event: SubmitEvent) {
    event.preventDefault();
    isBusy = true;
    // Before the view changes.
    isDone = true;
    failure = await saveCard(whole, $state.snapshot(form!));
    isDone = failure === null;
    isBusy = false;
  }
  function cancel() {
    isDone = true;
    openCard(card?.id);
  }
  const labelled = (list: "emails" | "phones" | "addresses", line: { id: string | null }) =>
    whole?.[list]?.[line.id ?? ""] as Labelled | undefined;
</script>

{#snippet lines(list: "emails" | "phones", title: string, add: string, type: string)}
  <fieldset>
    <legend>{title}</legend>
    {#each form![list] as line, at (line)}
      <!-- The legend says it already. -->
      <div class="line bare">
        <SelectField
          label={t("contacts.kind")}
          bind:value={line.place}
          options={places(PLACES[list], labelled(list, line))}
        />
        <TextField label={title} {type} autocomplete="off" bind:value={line.value} />
        <IconButton
          label={t("contacts.removeLine", { name: title })}
          onclick={() => form![list].splice(at, 1)}
        >
          <X size={17} />
        </IconButton>
      </div>
    {/each}
    <Button onclick={() => form![list].push(blank(PLACES[list][0]))}><Plus size={16} />{add}</Button>
  </fieldset>
{/snippet}

<form bind:this={element} onsubmit={save} aria-labelledby={id}>
  <header>
    <h2 {id}>{t(card ? "contacts.edit" : "contacts.new")}</h2>
    <Button onclick={cancel}>{t("ui.cancel")}</Button>
    <Button kind="primary" type="submit" disabled={isBusy || !form}>{t("settings.save")}</Button>
  </header>
  {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  {#if form}
    <div class="fields">
      <div class="pair">
        <TextField label={t("contacts.given")} autocomplete="off" bind:value={form.given} />
        <TextField label={t("contacts.surname")} autocomplete="off" bind:value={form.surname} />
      </div>
      <div class="pair">
        <TextField label={t("contacts.company")} autocomplete="off" bind:value={form.company} />
        <TextField label={t("contacts.title")} autocomplete="off" bind:value={form.title} />
      </div>
      {@render lines("emails", t("contacts.email"), t("contacts.addEmail"), "email")}
      {@render lines("phones", t("contacts.phone"), t("contacts.addPhone"), "tel")}
      <fieldset>
        <legend>{t("contacts.address")}</legend>
        {#each form.addresses as line, at (line)}
          <div class="address">
            <div class="line">
              <SelectField
                label={t("contacts.kind")}
                bind:value={line.place}
                options={places(PLACES.addresses, labelled("addresses", line))}
              />
              <TextField label={t("contacts.street")} autocomplete="off" bind:value={line.street} />
              <IconButton
                label={t("contacts.removeLine", { name: t("contacts.address") })}
                onclick={() => form!.addresses.splice(at, 1)}
              >
                <X size={17} />
              </IconButton>
            </div>
            <div class="pair">
              <TextField label={t("contacts.postcode")} autocomplete="off" bind:value={line.postcode} />
              <TextField label={t("contacts.city")} autocomplete="off" bind:value={line.city} />
              <TextField label={t("contacts.region")} autocomplete="off" bind:value={line.region} />
              <TextField label={t("contacts.country")} autocomplete="off" bind:value={line.country} />
            </div>
          </div>
        {/each}
        <Button onclick={() => form!.addresses.push({ id: null, place: "home", ...blankAddress })}>
          <Plus size={16} />{t("contacts.addAddress")}
        </Button>
      </fieldset>
      <fieldset>
        <legend>{t("contacts.birthday")}</legend>
        <div class="date">
          <TextField
            label={t("contacts.day")}
            inputmode="numeric"
            pattern="0?[1-9]|[12][0-9]|3[01]"
            bind:value={form.day}
          />
          <SelectField label={t("contacts.month")} bind:value={form.month} options={months} />
          <TextField
            label={t("contacts.year")}
            inputmode="numeric"
            pattern="[0-9]{4}"
            bind:value={form.year}
          />
        </div>
      </fieldset>
      <TextArea label={t("contacts.note")} rows={4} bind:value={form.note} />
      <BookField bind:value={form.bookId} />
    </div>
  {/if}
</form>

<style>
  header {
    position: sticky;
    inset-block-start: 0;
    z-index: 1;
    display: flex;
    align-items: center;
    gap: var(--space-2);
    min-height: 52px;
    padding-inline: var(--space-5) var(--space-3);
    border-block-end: 1px solid var(--line);
    background: var(--surface);
  }
  h2 {
    flex: 1;
    font-size: var(--text-l);
    font-weight: 650;
  }
  .failure {
    padding: var(--space-3) var(--space-5);
    background: var(--danger-back);
    color: var(--danger);
  }
  .fields {
    display: grid;
    gap: var(--space-5);
    max-width: 680px;
    padding: var(--space-5);
  }
  fieldset {
    display: grid;
    justify-items: start;
    gap: var(--space-3);
    margin: 0;
    padding: 0;
    border: 0;
  }
  legend {
    margin-block-end: var(--space-2);
    padding: 0;
    font-weight: 600;
  }
  .pair {
    display: grid;
    grid-template-columns: repeat(auto-fit, minmax(200px, 1fr));
    gap: var(--space-3);
    width: 100%;
  }
  .line {
    display: grid;
    grid-template-columns: 128px minmax(0, 1fr) auto;
    align-items: end;
    gap: var(--space-2);
    width: 100%;
  }
  .bare :global(label) {
    position: absolute;
    clip-path: inset(50%);
  }
  .address {
    display: grid;
    gap: var(--space-3);
    width: 100%;
    padding-block-end: var(--space-3);
  }
  .date {
    display: grid;
    grid-template-columns: minmax(0, 80px) minmax(0, 150px) minmax(0, 100px);
    gap: var(--space-3);
  }
  @media (width < 760px) {
    header {
      padding-inline-start: var(--space-4);
    }
    .fields {
      padding: var(--space-4);
    }
    .line {
      grid-template-columns: 104px minmax(0, 1fr) auto;
    }
  }
</style>
