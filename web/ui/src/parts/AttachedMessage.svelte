<!-- A message within a message: its subject, which unfolds to its header and body. -->
<script lang="ts">
  import ChevronDown from "@lucide/svelte/icons/chevron-down";
  import Download from "@lucide/svelte/icons/download";
  import { untrack } from "svelte";
  import type { BodyPart, EmailAddress } from "../jmap/client";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { hasStructuredParts } from "../mail/parts";
  import { mediumDate, t, type Key } from "../text";
  import MessageBody from "../views/MessageBody.svelte";
  import { readAttached } from "./content";
  import { fileName, fileUrl } from "./files";
  import StructuredBody from "./StructuredBody.svelte";

  interface Props {
    part: BodyPart;
    depth: number;
    /** It is the message that a delivery report is about. */
    isReturned: boolean;
    /** At first. */
    isOpen: boolean;
  }
  let { part, depth, isReturned, isOpen }: Props = $props();
  let open = $state(untrack(() => isOpen));
  let email = $state.raw<FullEmail>();
  let hasFailed = $state(false);
  untrack(() => readAttached(part.blobId ?? "")).then(
    (read) => (email = read),
    () => (hasFailed = true),
  );

  const people = (list: EmailAddress[] | null) =>
    (list ?? []).map(({ name, email }) => (name ? `${name} <${email}>` : email)).join(", ");
  const fieldsOf = ({ from, to, cc, sentAt }: FullEmail): [Key, string][] => [
    ["reader.from", people(from)],
    ["reader.toField", people(to)],
    ["reader.cc", people(cc)],
    ["reader.date", sentAt && !Number.isNaN(Date.parse(sentAt)) ? mediumDate(sentAt) : ""],
  ];
</script>

<div class={["frame", { inner: depth > 1 }]} aria-busy={!email && !hasFailed}>
  <details class="attached" bind:open data-blobs={part.blobId}>
    <summary>
      <ChevronDown size={16} />
      <span>
        <small>{t(isReturned ? "attached.returned" : "attached.message")}</small>
        <bdi>{email?.subject || part.name || (email ? t("mail.noSubject") : "")}</bdi>
      </span>
    </summary>
    {#if hasFailed}
      <p>{t("reader.failed")}</p>
    {:else if email && open}
      <!-- Anybody can write this From, so it must not unlock the images of a trusted sender. -->
      {const anonymous = $derived({ ...email, from: null })}
      <dl>
        {#each fieldsOf(email).filter(([, value]) => value) as [label, value] (label)}
          <dt>{t(label)}</dt>
          <dd><bdi>{value}</bdi></dd>
        {/each}
      </dl>
      {#if part.type.endsWith("-headers")}
        <p>{t("attached.headerOnly")}</p>
      {:else if hasStructuredParts(email)}
        <StructuredBody email={anonymous} {depth} />
      {:else}
        <MessageBody email={anonymous} />
      {/if}
    {/if}
  </details>
  <a
    href={fileUrl(part)}
    download={fileName(part)}
    aria-label={t("attachments.download", { name: fileName(part) })}
  >
    <Download size={16} />
  </a>
</div>

<style>
  .frame {
    position: relative;
    margin: 0 var(--space-4) var(--space-4);
    border: 1px solid var(--line);
    border-radius: var(--radius);
    overflow-wrap: anywhere;
  }
  .inner {
    margin: 0 var(--space-1) var(--space-1);
  }
  summary {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    align-items: center;
    gap: var(--space-3);
    padding-block: var(--space-2);
    padding-inline: var(--space-4) 52px;
    border-radius: 7px;
    background: var(--surface-2);
    cursor: pointer;
    font-weight: 600;
  }
  summary::-webkit-details-marker {
    display: none;
  }
  [open] > summary > :global(svg) {
    rotate: 180deg;
  }
  small {
    display: block;
    color: var(--ink-2);
    font-size: 0.75rem;
    font-weight: 400;
  }
  dl,
  p {
    margin: var(--space-3) var(--space-4);
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  dl {
    display: grid;
    grid-template-columns: max-content minmax(0, 1fr);
    column-gap: var(--space-3);
  }
  dd {
    margin: 0;
    color: var(--ink);
  }
  a {
    position: absolute;
    inset-block-start: 6px;
    inset-inline-end: var(--space-1);
    display: grid;
    place-items: center;
    width: 44px;
    height: 44px;
    color: var(--ink-2);
  }
  @media print {
    a {
      display: none;
    }
  }
</style>
