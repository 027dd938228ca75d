<!-- Recipients as tokens, with suggestions (the combobox pattern of the ARIA practices). -->
<script lang="ts">
  import X from "@lucide/svelte/icons/x";
  import { onMount, type Snippet } from "svelte";
  import { t } from "../text";
  import { formatAddress, isSame, parseAddresses, unique } from "./address";
  import { lookUpSoon, withColleagues } from "./colleagues.svelte";
  import type { Composer } from "./composer.svelte";
  import { addressesOf, suggest, type Person } from "./people";
  import type { Address } from "./types";
  import { afterPress } from "../ui/afterPress";
  import { isForIme } from "../ui/ime";

  interface Props {
    label: string;
    composer: Composer;
    field: "to" | "cc" | "bcc";
    people: Person[];
    focused?: boolean;
    /** Buttons at the end of the line. */
    children?: Snippet;
  }
  let { label, composer, field, people, focused = false, children }: Props = $props();
  const id = $props.id();
  let input: HTMLInputElement;
  let chosen = $state(0);
  let isOpen = $state(false);
  let isRefused = $state(false);
  const addresses = $derived(composer.content[field]);
  const text = $derived(composer.typed[field]);
  const found = $derived(isOpen ? suggest(withColleagues(people), text, addresses) : []);

  onMount(() => {
    if (focused) input.focus();
  });

  function put(more: Address[], rest = "") {
    composer.content[field] = unique([...addresses, ...more]);
    composer.typed[field] = rest;
    isOpen = false;
    composer.refusal = null;
    composer.touch();
  }

  /** Makes tokens of what was typed; what is no address stays as text. */
  function take() {
    const { addresses: more, rest } = parseAddresses(text);
    isRefused = rest.length > 0;
    if (more.length > 0) put(more, rest.join(", "));
  }

  function remove(index: number) {
    composer.content[field].splice(index, 1);
    composer.touch();
    input.focus();
  }

  function edit(index: number) {
    const [address] = composer.content[field].splice(index, 1);
    take();
    composer.typed[field] = formatAddress($state.snapshot(address));
    composer.touch();
    input.focus();
  }

  function type() {
    [chosen, isOpen, isRefused] = [0, true, false];
    composer.refusal = null;
    composer.touch();
    if (/[,;]\s*$/.test(input.value)) take();
    else lookUpSoon(input.value);
  }

  function press(event: KeyboardEvent) {
    if (isForIme(event)) return;
    if (event.key === "Backspace" && text === "" && addresses.length > 0) edit(addresses.length - 1);
    else if (event.key === "Escape" && found.length > 0) isOpen = false;
    else if (found.length > 0 && (event.key === "ArrowDown" || event.key === "ArrowUp")) {
      chosen = (chosen + (event.key === "ArrowDown" ? 1 : found.length - 1)) % found.length;
    } else if (
      (event.key === "Enter" || event.key === "Tab") &&
      !event.ctrlKey &&
      !event.metaKey &&
      text.trim()
    ) {
      if (event.shiftKey) return;
      if (found[chosen]) put(addressesOf(found[chosen]));
      else take();
      if (event.key === "Tab" && !isRefused) return;
    } else return;
    event.preventDefault();
  }

  function leave() {
    isOpen = false;
    afterPress(take);
  }

  function paste(event: ClipboardEvent) {
    const { addresses: more, rest } = parseAddresses(event.clipboardData?.getData("text/plain") ?? "");
    if (text !== "" || more.length === 0) return;
    event.preventDefault();
    isRefused = rest.length > 0;
    put(more, rest.join(", "));
  }
</script>

<div class="line">
  <label for={id}>{label}</label>
  <div class="tokens">
    {#each addresses as address, index (address.email)}
      <span
        class={["token", { refused: composer.refusedRecipients.some((each) => isSame(each, address.email)) }]}
        title={address.email}
      >
        <button
          class="name"
          onclick={() => edit(index)}
          aria-label={t("compose.editRecipient", { name: formatAddress(address) })}
        >
          {address.name || address.email}
        </button>
        <button
          class="remove"
          aria-label={t("compose.removeRecipient", { name: address.name || address.email })}
          onclick={() => remove(index)}
        >
          <X size={14} />
        </button>
      </span>
    {/each}
    <input
      {id}
      bind:this={input}
      bind:value={composer.typed[field]}
      role="combobox"
      autocomplete="off"
      autocapitalize="off"
      spellcheck="false"
      inputmode="email"
      placeholder=" "
      aria-autocomplete="list"
      aria-expanded={found.length > 0}
      aria-controls="{id}-list"
      aria-activedescendant={found.length > 0 ? `${id}-${chosen}` : undefined}
      aria-invalid={isRefused || undefined}
      aria-describedby={isRefused ? `${id}-note` : undefined}
      oninput={type}
      onkeydown={press}
      onpaste={paste}
      onblur={leave}
    />
    {#if isRefused}<span class="note" id="{id}-note">{t("compose.noAddress")}</span>{/if}
  </div>
  {@render children?.()}
  <ul id="{id}-list" role="listbox" aria-label={t("compose.suggestions")} hidden={found.length === 0}>
    {#each found as person, index (person)}
      <!-- svelte-ignore a11y_click_events_have_key_events (the keys are handled by the text field) -->
      <li
        id="{id}-{index}"
        role="option"
        aria-selected={index === chosen}
        onpointerdown={(event) => event.preventDefault()}
        onclick={() => put(addressesOf(person))}
      >
        <span>{person.name || person.email}</span>
        {#if person.members}<small>{t("contacts.groupOf", { count: person.members.addresses.length })}</small>
        {:else if person.name}<small>{person.email}</small>{/if}
      </li>
    {/each}
  </ul>
</div>

<style>
  .line {
    position: relative;
    display: flex;
    align-items: flex-start;
    min-height: 42px;
    padding-block: 4px;
    border-block-end: 1px solid var(--line);
  }
  .line:focus-within {
    border-color: var(--accent-ink);
  }
  label {
    flex: none;
    min-width: 76px;
    line-height: 33px;
    color: var(--ink-3);
  }
  .tokens {
    flex: 1;
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    gap: var(--space-1);
    min-width: 0;
    max-height: 132px;
    overflow: auto;
  }
  .token {
    display: inline-flex;
    max-width: 100%;
    border-radius: var(--radius-round);
    background: var(--selected);
  }
  .refused {
    background: var(--danger-back);
    color: var(--danger);
  }
  .name {
    overflow: hidden;
    min-height: 28px;
    padding-inline: var(--space-3) var(--space-1);
    border-start-start-radius: var(--radius-round);
    border-end-start-radius: var(--radius-round);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .remove {
    display: grid;
    place-items: center;
    width: 26px;
    border-radius: var(--radius-round);
    color: var(--ink-2);
  }
  .token button:hover {
    color: var(--accent-ink);
  }
  .token button:focus-visible {
    outline-offset: -2px;
  }
  input {
    flex: 1;
    min-width: 120px;
    height: 33px;
    min-height: 0;
    padding: 0;
    border: 0;
    background: transparent;
  }
  input:placeholder-shown {
    min-width: 24px;
  }
  input:focus-visible {
    outline: none;
  }
  input[aria-invalid] {
    color: var(--danger);
  }
  .note {
    flex-basis: 100%;
    padding-block-end: var(--space-1);
    color: var(--danger);
    font-size: var(--text-s);
  }
  ul {
    position: absolute;
    inset-block-start: 100%;
    inset-inline: 68px 0;
    z-index: 2;
    padding: var(--space-1);
    border: 1px solid var(--line);
    border-radius: var(--radius);
    background: var(--raised);
    box-shadow: var(--shadow);
  }
  li {
    display: grid;
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius-s);
    cursor: pointer;
  }
  li[aria-selected="true"],
  li:hover {
    background: var(--selected);
  }
  li > * {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
</style>
