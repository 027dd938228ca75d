<!-- The choice of a time zone, in a list that typing narrows (the combobox pattern of ARIA). -->
<script lang="ts">
  import ChevronDown from "@lucide/svelte/icons/chevron-down";
  import { isForIme } from "../ui/ime";
  import TextField from "../ui/TextField.svelte";
  import { zoneText } from "./format";
  import { t } from "./text";
  import { allZones, findZones, wordsOf, type ZoneChoice } from "./zoneSearch";

  interface Props {
    label: string;
    value: string;
    /** What the empty value means. */
    none: string;
    opensUpward?: boolean;
  }
  let { label, value = $bindable(), none, opensUpward = false }: Props = $props();
  const id = $props.id();
  /** `null` while the field shows the chosen zone. */
  let typed: string | null = $state(null);
  let choices: ZoneChoice[] = $state.raw([]);
  let active = $state(0);
  const isOpen = $derived(choices.length > 0);
  const found = $derived(findZones(choices, typed ?? ""));

  $effect(() => {
    if (found.length === 0) return;
    const option = document.getElementById(`${id}-${active}`);
    for (const element of [option, option?.parentElement]) element?.scrollIntoView({ block: "nearest" });
  });

  function open() {
    if (isOpen) return;
    const all = allZones();
    // The browser may list the chosen zone under another name, or not at all.
    const first = all.some(({ zone }) => zone === value) ? [""] : [...new Set(["", value])];
    choices = [...first.map(plainChoice), ...all];
    active = choices.findIndex(({ zone }) => zone === value);
  }

  const nameOf = (zone: string) => (zone ? zoneText(zone) : none);
  const plainChoice = (zone: string) => ({
    zone,
    name: nameOf(zone),
    note: "",
    words: wordsOf(nameOf(zone)),
  });

  function close() {
    [typed, choices] = [null, []];
  }

  function type(text: string) {
    open();
    [typed, active] = [text, 0];
  }

  function choose({ zone }: ZoneChoice) {
    value = zone;
    close();
  }

  function press(key: KeyboardEvent & { currentTarget: HTMLInputElement }) {
    if (isForIme(key) || key.ctrlKey || key.metaKey) return;
    const step = { ArrowDown: 1, ArrowUp: found.length - 1 }[key.key];
    if (step !== undefined && !isOpen) open();
    else if (step !== undefined) active = (active + step) % Math.max(1, found.length);
    else if (isOpen && key.key === "Escape") close();
    else if (isOpen && key.key === "Enter") found.slice(active, active + 1).forEach(choose);
    else return;
    key.preventDefault();
    key.stopPropagation();
  }

  /** Typing replaces the name of the chosen zone. */
  function selectName({ currentTarget }: { currentTarget: HTMLInputElement }) {
    if (typed === null) currentTarget.select();
  }
</script>

<div class="field">
  <TextField
    {label}
    bind:value={() => typed ?? nameOf(value), type}
    placeholder={t("calendar.findZone")}
    role="combobox"
    autocomplete="off"
    autocapitalize="off"
    spellcheck="false"
    aria-autocomplete="list"
    aria-expanded={found.length > 0}
    aria-controls={id}
    aria-activedescendant={found.length > 0 ? `${id}-${active}` : undefined}
    onfocus={selectName}
    onclick={(click) => {
      selectName(click);
      open();
    }}
    onkeydown={press}
    onblur={close}
  />
  <ChevronDown size={16} />
  <!-- svelte-ignore a11y_no_static_element_interactions -->
  <div
    class={["list", { upward: opensUpward }]}
    hidden={!isOpen}
    onmousedown={(mouse) => mouse.preventDefault()}
  >
    <ul {id} role="listbox" tabindex="-1" aria-label={t("compose.suggestions")} hidden={found.length === 0}>
      {#each found as choice, index (choice.zone)}
        <!-- svelte-ignore a11y_click_events_have_key_events -->
        <li id="{id}-{index}" role="option" aria-selected={index === active} onclick={() => choose(choice)}>
          <span>{choice.name}</span>
          <small>{choice.note}</small>
        </li>
      {/each}
    </ul>
    <p role="status">{isOpen && found.length === 0 ? t("calendar.noZone") : ""}</p>
  </div>
</div>

<style>
  .field {
    position: relative;
  }
  .field :global(div input) {
    padding-inline-end: var(--space-6);
    text-overflow: ellipsis;
  }
  .field > :global(svg) {
    position: absolute;
    inset-block-end: calc(var(--control) / 2 - 8px);
    inset-inline-end: 10px;
    color: var(--ink-3);
    pointer-events: none;
  }
  .list {
    position: absolute;
    inset-block-start: calc(100% + var(--space-1));
    inset-inline: 0;
    z-index: 1;
    border-radius: var(--radius);
    background: var(--raised);
    box-shadow: var(--shadow);
  }
  .upward {
    inset-block: auto calc(100% + var(--space-1));
  }
  ul {
    max-height: 176px;
    padding: var(--space-1);
    overflow-y: auto;
    overscroll-behavior: contain;
    scroll-margin: var(--space-2);
  }
  .upward ul {
    max-height: 260px;
  }
  li {
    display: flex;
    flex-wrap: wrap;
    align-items: baseline;
    justify-content: space-between;
    column-gap: var(--space-3);
    padding: 6px var(--space-2);
    border-radius: var(--radius-s);
    overflow-wrap: anywhere;
    cursor: pointer;
  }
  .upward li {
    display: grid;
  }
  li:hover {
    background: var(--hover);
  }
  li[aria-selected="true"] {
    background: var(--selected);
  }
  small,
  p {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  p:not(:empty) {
    padding: var(--space-3);
  }
</style>
