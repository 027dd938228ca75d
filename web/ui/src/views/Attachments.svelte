<!-- Attachments of a message. Pictures and PDF files open in the viewer, plain text in a new tab, vCards as contacts to add. -->
<script lang="ts">
  import Download from "@lucide/svelte/icons/download";
  import FileText from "@lucide/svelte/icons/file-text";
  import Paperclip from "@lucide/svelte/icons/paperclip";
  import { jmap, type BodyPart } from "../jmap/client";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { hasPreview, isRest, viewedType } from "../mail/parts";
  import { view as mail } from "../mail/view.svelte";
  import { fileName, fileUrl } from "../parts/files";
  import { fileSize, t } from "../text";
  import Button from "../ui/Button.svelte";

  let { email, attachments }: { email: FullEmail; attachments: BodyPart[] } = $props();
  /** A message may have thousands; the rest is listed on request. */
  const FIRST_MAX = 100;
  let isWhole = $state(false);
  const listed = $derived(isWhole ? attachments : attachments.slice(0, FIRST_MAX));
  const rest = $derived(attachments.find(isRest));
  const found = $derived(mail.list.snippets.get(email.id)?.attachments ?? []);
  let viewed = $state.raw<BodyPart | null>(null);
  const all = $derived(
    `/message/${[jmap.account, email.id].map(encodeURIComponent).join("/")}/attachments.zip`,
  );

  const isCard = ({ type, name }: BodyPart) =>
    /vcard$|^text\/directory$/.test(type) || /\.vcf$/i.test(name ?? "");

  function view(event: MouseEvent, part: BodyPart) {
    if (!(viewedType(part) ?? isCard(part)) || event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    if (viewedType(part)) viewed = part;
    else void import("../people").then((people) => people.showAttachedCards(part));
  }
</script>

<section role="group" aria-label={t("attachments.label", { count: attachments.length })}>
  <header>
    <h3>{t("attachments.label", { count: attachments.length })}</h3>
    {#if attachments.length > 1}<a href={all} download><Download size={15} />{t("attachments.all")}</a>{/if}
  </header>
  {#if rest}<p role="note">{t("attachments.rest", { name: fileName(rest) })}</p>{/if}
  <ul>
    {#each listed as part, index (index)}
      {const name = $derived(fileName(part))}
      {const canShow = $derived(viewedType(part) !== undefined || part.type === "text/plain" || isCard(part))}
      {const isFound = $derived(found.some(({ blobId }) => blobId === part.blobId))}
      <li data-blobs={part.blobId}>
        <a
          class="open"
          href={fileUrl(part, canShow)}
          target={canShow ? "_blank" : undefined}
          rel="noopener noreferrer"
          download={canShow ? undefined : name}
          title={name}
          onclick={(event) => view(event, part)}
        >
          <span class="picture">
            {#if hasPreview({ ...part, type: viewedType(part) ?? "" })}
              <img
                src={fileUrl(part, true)}
                alt=""
                loading="lazy"
                onerror={(event) => ((event.currentTarget as HTMLElement).hidden = true)}
              />
            {:else if canShow}<FileText size={22} />{:else}<Paperclip size={20} />{/if}
          </span>
          <span class="hidden-label">{t(canShow ? "attachments.show" : "attachments.save")}</span>
          <span class="name">
            <bdi>
              {#if isFound}<mark>{name}</mark>{:else}{name}{/if}
            </bdi><small>
              {isCard(part) ? t("person.add") : isFound ? t("attachments.found") : fileSize(part.size)}
            </small>
          </span>
        </a>
        {#if canShow}
          <a
            class="save"
            href={fileUrl(part)}
            download={name}
            aria-label={t("attachments.download", { name })}
          >
            <Download size={16} />
          </a>
        {/if}
      </li>
    {/each}
  </ul>
  {#if listed.length < attachments.length}
    <footer>
      <Button onclick={() => (isWhole = true)}>
        {t("attachments.more", { count: attachments.length - listed.length })}
      </Button>
    </footer>
  {/if}
</section>
{#if viewed}
  {#await import("../parts/Viewer.svelte") then { default: Viewer }}
    <Viewer files={attachments.filter(viewedType)} first={viewed} close={() => (viewed = null)} />
  {/await}
{/if}

<style>
  section {
    padding: var(--space-3) var(--space-4) var(--space-4);
    border-block-start: 1px solid var(--line);
  }
  header {
    display: flex;
    justify-content: space-between;
    margin-block-end: var(--space-2);
    font-size: var(--text-s);
  }
  h3 {
    color: var(--ink-2);
    font-size: inherit;
    font-weight: 600;
  }
  header a {
    display: flex;
    align-items: center;
    gap: var(--space-1);
    font-weight: 600;
    text-decoration: none;
  }
  p {
    margin-block-end: var(--space-2);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  footer {
    margin-block-start: var(--space-3);
  }
  ul {
    display: grid;
    grid-template-columns: repeat(auto-fill, minmax(min(220px, 100%), 1fr));
    gap: var(--space-2);
  }
  li {
    display: flex;
    align-items: center;
    min-width: 0;
    border: 1px solid var(--line);
    border-radius: var(--radius);
  }
  li:hover {
    background: var(--hover);
  }
  .open {
    display: flex;
    flex: 1;
    align-items: center;
    gap: var(--space-3);
    min-width: 0;
    color: inherit;
    text-decoration: none;
  }
  .picture {
    display: grid;
    place-items: center;
    flex: none;
    width: 46px;
    height: 46px;
    overflow: hidden;
    border-start-start-radius: 5px;
    border-end-start-radius: 5px;
    background: var(--surface-2);
    color: var(--ink-3);
  }
  img {
    width: 100%;
    height: 100%;
    background: #fff;
    object-fit: cover;
  }
  .name {
    display: grid;
    min-width: 0;
    font-size: var(--text-s);
  }
  bdi {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  small {
    color: var(--ink-3);
    font-size: 0.75rem;
  }
  .save {
    display: grid;
    place-items: center;
    width: 36px;
    height: 36px;
    color: var(--ink-2);
  }
  @media print {
    header a,
    footer,
    .picture,
    .save {
      display: none;
    }
    li {
      border: 0;
      break-inside: avoid;
    }
    bdi {
      overflow-wrap: anywhere;
      white-space: normal;
    }
  }
</style>
