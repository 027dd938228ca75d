<!-- A sender or recipient: address, contact and recent mail. Beside `anchor`, or at the bottom of a phone. -->
<script lang="ts">
  import Check from "@lucide/svelte/icons/check";
  import Copy from "@lucide/svelte/icons/copy";
  import Mail from "@lucide/svelte/icons/mail";
  import UserPlus from "@lucide/svelte/icons/user-plus";
  import UserRound from "@lucide/svelte/icons/user-round";
  import X from "@lucide/svelte/icons/x";
  import { onMount } from "svelte";
  import { openCard, savePerson } from "../contacts/actions";
  import { clean, company, items, mailtoAll, personName, photoOf, type Card } from "../contacts/card";
  import { placeName } from "../contacts/places";
  import { findByEmail, readCard } from "../contacts/server";
  import type { EmailAddress } from "../jmap/client";
  import { ownKind } from "../mail/ownAddresses.svelte";
  import { isMe, nameOf } from "../mail/people";
  import { t } from "../text";
  import Avatar from "../ui/Avatar.svelte";
  import { closeOnBack } from "../ui/back";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import { compose } from "../views/onDemand";
  import RecentMail from "./RecentMail.svelte";

  let { person, anchor, close }: { person: EmailAddress; anchor: HTMLElement; close: () => void } = $props();
  const MARGIN_PX = 8;
  const PHONES_MAX = 3;
  const id = $props.id();
  let dialog: HTMLDialogElement;
  let addressLine = $state<HTMLElement>();
  /** `undefined` until it is known whether there is one. */
  let contact = $state.raw<Card | null>();
  let isAdding = false;
  /** Selecting the address may end beside the card, which must not close it. */
  let isPressedBeside = false;
  let isCopied = $state(false);
  let failure = $state<string | null>(null);

  const hasAddress = $derived(person.email.includes("@"));
  const name = $derived((contact && personName(contact)) || nameOf(person));
  const photo = $derived(contact && photoOf(contact));
  const about = $derived.by(() => {
    if (isMe(person)) return t(ownKind(person.email) === "masked" ? "person.ownMask" : "person.own");
    const work = contact ? [clean(items(contact.titles)[0]?.name), company(contact)] : [];
    return work.filter(Boolean).join(" · ");
  });

  onMount(() => {
    dialog.showModal();
    // If this fails, adding is offered: it looks again.
    if (hasAddress) findContact().catch(() => (contact = null));
    const sizes = new ResizeObserver(place);
    [dialog, document.body].forEach((element) => sizes.observe(element));
    return () => sizes.disconnect();
  });
  onMount(() => closeOnBack(() => dialog.close()));

  function place() {
    const [button, card] = [anchor, dialog].map((element) => element.getBoundingClientRect());
    const start = document.documentElement.dir === "rtl" ? button.right - card.width : button.left;
    const within = (wanted: number, room: number) => Math.max(MARGIN_PX, Math.min(wanted, room - MARGIN_PX));
    dialog.style.setProperty("--x", `${within(start, innerWidth - card.width)}px`);
    dialog.style.setProperty("--y", `${within(button.bottom + MARGIN_PX, innerHeight - card.height)}px`);
  }

  async function findContact() {
    const cardId = await findByEmail(person.email);
    contact = (cardId && (await readCard(cardId))) || null;
  }

  async function add() {
    if (isAdding) return;
    isAdding = true;
    const saved = await savePerson(person);
    failure = saved.failure;
    if (saved.id) contact = await readCard(saved.id).catch(() => ({ id: saved.id! }));
    isAdding = false;
  }

  async function copy() {
    try {
      await navigator.clipboard.writeText(person.email);
      isCopied = true;
    } catch {
      getSelection()?.selectAllChildren(addressLine!);
      failure = t("person.copyFailed");
    }
  }

  /** Closing gives the focus back to the anchor, so it must come first. */
  function leave(then: () => unknown) {
    dialog.close();
    then();
  }
  const write = () => leave(() => compose({ kind: "mailto", href: mailtoAll([person]) }));
  const showContact = () => leave(() => openCard(contact?.id));
</script>

<dialog
  bind:this={dialog}
  aria-labelledby={id}
  onclose={close}
  onpointerdown={(event) => (isPressedBeside = event.target === dialog)}
  onclick={(event) => isPressedBeside && event.target === dialog && dialog.close()}
>
  <div class="person">
    <header>
      {#if photo}<img src={photo} alt="" />{:else}<Avatar person={{ ...person, name }} size={48} />{/if}
      <div>
        <h2 {id}><bdi>{name}</bdi></h2>
        {#if about}<p><bdi>{about}</bdi></p>{/if}
      </div>
      <IconButton label={t("ui.close")} onclick={() => dialog.close()}><X size={18} /></IconButton>
    </header>
    {#if hasAddress}
      <div class="address">
        <p bind:this={addressLine}><bdi>{clean(person.email)}</bdi></p>
        <span role="status">{isCopied ? t("settings.copied") : ""}</span>
        <IconButton label={t("person.copy")} onclick={copy} autofocus>
          {#if isCopied}<Check size={16} />{:else}<Copy size={16} />{/if}
        </IconButton>
      </div>
      {#each items(contact?.phones).slice(0, PHONES_MAX) as phone, index (index)}
        <p class="phone">
          <a href="tel:{String(phone.number).replace(/[^\d+*#]/g, '')}"><bdi>{clean(phone.number)}</bdi></a>
          <span>{placeName(phone, "contacts.phone")}</span>
        </p>
      {/each}
      <div class="actions">
        <Button kind="primary" onclick={write}><Mail size={16} />{t("person.write")}</Button>
        <!-- One button, which keeps the focus when the contact has been added. -->
        {#if contact || (contact === null && !isMe(person))}
          <Button onclick={() => (contact ? showContact() : add())}>
            {#if contact}<UserRound size={16} />{:else}<UserPlus size={16} />{/if}
            <span aria-live="polite">{t(contact ? "person.show" : "person.add")}</span>
          </Button>
        {/if}
      </div>
      {#if failure}<p role="alert">{failure}</p>{/if}
    {/if}
  </div>
  {#if hasAddress}<RecentMail address={person.email} close={() => dialog.close()} />{/if}
</dialog>

<style>
  dialog {
    /* `place` measures from the left in both directions of text. */
    inset: var(--y, 0) auto auto var(--x, 0);
    width: 380px;
    max-width: 100vw;
    max-height: calc(100dvh - 2 * var(--space-2));
    margin: 0;
    padding: 0;
    border: 0;
    border-radius: var(--radius-l);
    background: var(--raised);
    color: var(--ink);
    box-shadow: var(--shadow);
  }
  dialog::backdrop {
    background: none;
  }
  .person {
    display: grid;
    gap: var(--space-1);
    padding: var(--space-4);
    padding-inline-end: var(--space-2);
    overflow-wrap: anywhere;
  }
  header,
  .address,
  .phone,
  .actions {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
  header {
    gap: var(--space-3);
  }
  header div,
  .address p {
    margin-inline-end: auto;
  }
  header > :global(button) {
    align-self: start;
  }
  img {
    flex: none;
    width: 48px;
    height: 48px;
    border-radius: 50%;
    object-fit: cover;
  }
  h2 {
    font-size: var(--text-l);
    font-weight: 600;
    line-height: 1.25;
  }
  header p,
  .address span,
  .phone span {
    flex: none;
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  .phone a {
    text-decoration: none;
  }
  .actions {
    flex-wrap: wrap;
    margin-block-start: var(--space-2);
    padding-inline-end: var(--space-2);
  }
  .actions > :global(button) {
    flex: auto;
  }
  [role="alert"] {
    color: var(--danger);
    font-size: var(--text-s);
  }
  @media (width < 560px) {
    dialog {
      inset: auto 0 0;
      width: 100%;
      padding-block-end: env(safe-area-inset-bottom);
      border-end-start-radius: 0;
      border-end-end-radius: 0;
    }
    dialog::backdrop {
      background: var(--scrim);
    }
  }
</style>
