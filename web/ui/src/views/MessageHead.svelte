<!-- Who wrote a message, to whom and when; a click folds it. -->
<script lang="ts">
  import ChevronDown from "@lucide/svelte/icons/chevron-down";
  import Paperclip from "@lucide/svelte/icons/paperclip";
  import { jmap, type EmailAddress } from "../jmap/client";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { authorOf, isMe, listedNameOf, nameOf } from "../mail/people";
  import { printing } from "../reading/printing.svelte";
  import { listOf, longDate, mediumDate, shortDate, t } from "../text";
  import Avatar from "../ui/Avatar.svelte";
  import MessageDetails from "./MessageDetails.svelte";
  import MessageMenu from "./MessageMenu.svelte";
  import PersonButton from "./PersonButton.svelte";

  interface Props {
    email: FullEmail;
    isOpen: boolean;
    toggle: () => void;
  }
  let { email, isOpen, toggle }: Props = $props();
  const sender = $derived(authorOf(email));
  const name = $derived(
    !sender ? t("mail.unknownSender") : !sender.name && isMe(sender) ? t("list.me") : nameOf(sender),
  );
  const isAlias = (person: EmailAddress) =>
    isMe(person) && person.email.toLowerCase() !== jmap.session.username.toLowerCase();
  /** With the alias through which a blind copy or a list's mail came. Aliases are first, so that none is cut off. */
  const recipients = $derived.by(() => {
    const named = [...(email.to ?? []), ...(email.cc ?? [])];
    const delivered = { name: null, email: email["header:Delivered-To:all"]?.[0]?.trim() ?? "" };
    const aliases = (named.some(isAlias) ? named : [delivered]).filter(isAlias);
    return [...aliases, ...named.filter((person) => !isAlias(person))];
  });
  const shown = $derived(recipients.slice(0, 4));
  /** What the language puts before, between and after the names. */
  const words = $derived(
    t("reader.to", { names: listOf(shown.map(() => "\0")) || t("reader.nobody") }).split("\0"),
  );
  const label = (person: EmailAddress) =>
    isMe(person) ? t("reader.toMe") + (isAlias(person) ? ` (${person.email})` : "") : listedNameOf(person);
  let hasDetails = $state(false);
</script>

<header>
  <button
    class="fold"
    aria-expanded={isOpen}
    aria-label={t(isOpen ? "reader.collapse" : "reader.expand", { name })}
    onclick={toggle}
  ></button>
  <Avatar person={sender} size={isOpen ? 38 : 28} />
  <div class="who">
    <p class="name">
      <strong dir="auto">
        {#if isOpen && sender}<PersonButton person={sender} text={name} />{:else}{name}{/if}
      </strong>
      {#if email.keywords.$draft}<span class="draft">{t("mail.draft")}</span>{/if}
      {#if isOpen && sender && name !== sender.email}<span class="address">{sender.email}</span>{/if}
    </p>
    {#if isOpen}
      <p class="recipients">
        {words[0]}{#each shown as person, index (index)}<PersonButton {person} text={label(person)} />{words[
            index + 1
          ]}{/each}{recipients.length > 4 ? " …" : ""}<button
          class="details"
          aria-label={t("reader.details")}
          aria-expanded={hasDetails}
          onclick={() => (hasDetails = !hasDetails)}
        >
          <ChevronDown size={14} />
        </button>
      </p>
    {:else}
      <p class="preview" dir="auto">{email.preview}</p>
    {/if}
  </div>
  {#if !isOpen && email.hasAttachment}<Paperclip size={14} aria-label={t("mail.hasAttachment")} />{/if}
  <time datetime={email.receivedAt} title={longDate(email.receivedAt)}>
    {#if isOpen}<span class="long">{mediumDate(email.receivedAt)}</span>{/if}
    <span class={{ short: isOpen }}>{shortDate(email.receivedAt)}</span>
  </time>
  {#if isOpen}<MessageMenu {email} />{/if}
</header>
{#if isOpen && (hasDetails || printing.isActive)}<MessageDetails {email} />{/if}

<style>
  header {
    position: relative;
    display: flex;
    align-items: center;
    gap: var(--space-3);
    padding: var(--space-3) var(--space-2) var(--space-3) var(--space-4);
  }
  .fold {
    position: absolute;
    inset: 0;
    border-radius: var(--radius-l);
  }
  .who {
    flex: 1;
    min-width: 0;
  }
  .name,
  .preview {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  .name {
    display: flex;
    align-items: baseline;
    gap: var(--space-2);
  }
  strong,
  .address {
    overflow: hidden;
    text-overflow: ellipsis;
  }
  strong {
    font-weight: 600;
  }
  /* A long name must not hide the address. */
  .address {
    /* Above the fold button, so that it can be selected. */
    position: relative;
    flex: none;
    max-width: 60%;
    font-size: var(--text-s);
  }
  .draft {
    color: var(--danger);
    font-size: var(--text-s);
  }
  .address,
  .preview,
  .recipients,
  time {
    color: var(--ink-3);
  }
  .preview,
  .recipients,
  time {
    font-size: var(--text-s);
  }
  .details {
    position: relative;
    margin-block: -5px;
    padding: 5px;
    border-radius: var(--radius-s);
    line-height: 0;
    vertical-align: middle;
  }
  .details:hover {
    background: var(--hover);
  }
  time {
    flex: none;
  }
  time:last-child {
    padding-inline-end: var(--space-2);
  }
  header :global(svg) {
    flex: none;
  }
  .short {
    display: none;
  }
  @container reader (width < 560px) {
    .short {
      display: inline;
    }
    .long {
      display: none;
    }
    .name:has(.address) {
      flex-wrap: wrap;
      row-gap: 0;
    }
    /* Its end, the domain, matters most. */
    .address {
      max-width: 100%;
      overflow-wrap: anywhere;
      white-space: normal;
    }
    header {
      gap: var(--space-2);
      padding-inline-start: var(--space-3);
    }
  }
  @media print {
    header {
      break-inside: avoid;
      break-after: avoid;
    }
    .recipients {
      display: none;
    }
  }
</style>
