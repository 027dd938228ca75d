<!-- One row of the list: a message, or the newest message of a conversation. -->
<script lang="ts">
  import { archive, moveToTrash, toggleFlag } from "../mail/actions";
  import { emails } from "../mail/emails.svelte";
  import { formatRoute, openEmail, route } from "../mail/route.svelte";
  import { authorOf, bareSubject } from "../mail/people";
  import { view } from "../mail/view.svelte";
  import { t } from "../text";
  import Avatar from "../ui/Avatar.svelte";
  import { contextMenu } from "./contextMenu.svelte";
  import { startDrag } from "./dragging.svelte";
  import { compose } from "./onDemand";
  import { extras, type Lines } from "./rowLayout.svelte";
  import RowText from "./RowText.svelte";
  import { swipe } from "./swipe";

  let { id, index, lines }: { id: string | undefined; index: number; lines: Lines } = $props();
  let isHovered = $state(false);
  let hasFocus = $state(false);
  const AVATAR_PX = { 1: 22, 2: 30, 3: 36 };
  const email = $derived(emails.get(id));
  const members = $derived(id ? view.emailsOf(id) : []);
  const isUnread = $derived(members.some((member) => !member.keywords.$seen));
  const isFlagged = $derived(members.some((member) => member.keywords.$flagged));
  const isSelected = $derived(id !== undefined && view.isSelected(id));
  const isOutgoing = $derived(["sent", "drafts"].includes(view.mailbox?.role ?? ""));
  const subject = $derived(
    (members.length > 1 ? bareSubject(email!.subject) : email?.subject?.trim()) || t("mail.noSubject"),
  );
  const tabindex = $derived(index === view.cursor ? 0 : -1);

  const toArchive = () => ({
    label: t("action.archive"),
    color: "var(--good-back)",
    run: () => void archive([id!]),
  });
  const toTrash = () => ({
    label: t("action.delete"),
    color: "var(--danger-strong)",
    run: () => void moveToTrash([id!]),
  });
  async function menuItems() {
    // New mail may give this row to another message while the menu loads.
    const clicked = email!;
    return (await import("./rowMenu")).rowMenu(clicked);
  }
  function open(event: MouseEvent) {
    event.preventDefault();
    if (event.shiftKey) return view.selectTo(index);
    if (event.ctrlKey || event.metaKey) view.toggle(id!);
    else if (email?.keywords.$draft && view.mailbox?.role === "drafts")
      void compose({ kind: "draft", email: id });
    else openEmail(id, (route() as { emailId?: string }).emailId !== undefined);
    view.cursor = index;
  }
  function select(event: MouseEvent) {
    if (event.shiftKey) view.selectTo(index);
    else view.toggle(id!);
    view.cursor = index;
  }
</script>

{#if email && id}
  <!-- svelte-ignore a11y_no_static_element_interactions (dragging has the "move" action beside it) -->
  <article
    data-lines={lines}
    class={{ unread: isUnread, open: view.isOpen(id), selected: isSelected }}
    draggable="true"
    {@attach swipe(toArchive, toTrash)}
    {@attach contextMenu(menuItems)}
    ondragstart={(event) => startDrag(event, id)}
    onpointerenter={(event) => (isHovered = event.pointerType === "mouse")}
    onpointerleave={() => (isHovered = false)}
    onfocusin={(event) => (hasFocus = (event.target as Element).matches(":focus-visible"))}
    onfocusout={(event) => (hasFocus &&= event.currentTarget.contains(event.relatedTarget as Node))}
  >
    <span class="mark">
      <Avatar person={isOutgoing ? email.to?.[0] : authorOf(email)} size={AVATAR_PX[lines]} />
      <input
        type="checkbox"
        checked={isSelected}
        {tabindex}
        aria-label={t("list.select", { subject })}
        onclick={select}
      />
    </span>
    <a href={formatRoute({ ...route(), emailId: id } as never)} {tabindex} draggable="false" onclick={open}>
      {#if isUnread}<span class="hidden-label">{t("mail.unread")}</span>{/if}
      <RowText {email} {members} {isOutgoing} {isUnread} {subject} {lines} />
    </a>
    {#if extras.RowActions && (isHovered || hasFocus) && view.selected.size === 0}
      <extras.RowActions {id} {isUnread} {tabindex} />
    {/if}
    <button
      class="flag"
      {tabindex}
      aria-pressed={isFlagged}
      aria-label={t("action.flag")}
      title={t(isFlagged ? "action.unflag" : "action.flag")}
      onclick={() => toggleFlag([id])}
    >
      <!-- Markup instead of a component, which would take a fifth of the time to render a row. -->
      <svg viewBox="0 0 24 24" aria-hidden="true"><path d="M5 22V4q4-2 7 0t7 0v11q-4 2-7 0t-7 0" /></svg>
    </button>
  </article>
{:else}
  <div class="waiting" aria-hidden="true"></div>
{/if}

<style>
  article {
    container: row / inline-size;
    position: relative;
    display: flex;
    align-items: center;
    gap: 10px;
    height: 100%;
    min-height: 0;
    touch-action: pan-y;
    user-select: none;
    -webkit-touch-callout: none;
    padding-inline: var(--space-4) var(--space-3);
    background: var(--surface);
    border-block-end: 1px solid var(--line);
  }
  article:hover {
    background: var(--hover);
  }
  .open,
  .open:hover {
    background: var(--selected);
  }
  .selected,
  .selected:hover {
    background: color-mix(in srgb, var(--selected) 70%, var(--surface));
  }
  .unread::before {
    content: "";
    position: absolute;
    inset-block-start: calc(50% - 3px);
    inset-inline-start: 5px;
    width: 6px;
    height: 6px;
    border-radius: 50%;
    background: var(--accent-ink);
  }
  .mark {
    position: relative;
    flex: none;
  }
  input {
    position: absolute;
    inset: 0;
    width: 100%;
    height: 100%;
    margin: 0;
    border-radius: 50%;
    opacity: 0;
    cursor: pointer;
  }
  input:checked,
  input:focus-visible,
  .mark:hover input {
    appearance: none;
    opacity: 1;
    border: 2px solid var(--accent-ink);
    background: var(--surface);
  }
  .mark input:checked {
    background: var(--accent) url("../ui/check.svg") center / 60% no-repeat;
  }
  /* RowText's parts are placed by these names. */
  a {
    display: grid;
    flex: 1;
    grid-template: "who marks" "text text" / minmax(0, 1fr) auto;
    align-content: center;
    align-self: stretch;
    column-gap: var(--space-1);
    min-width: 0;
    color: inherit;
    text-decoration: none;
  }
  [data-lines="1"] a {
    grid-template: "who text marks" / min(24%, 190px) minmax(0, 1fr) auto;
    column-gap: var(--space-3);
    padding-inline-end: 22px;
  }
  a:focus-visible {
    outline: none;
  }
  article:has(a:focus-visible) {
    outline: 2px solid var(--accent-ink);
    outline-offset: -2px;
  }
  .flag {
    position: absolute;
    inset-block-end: 0;
    inset-inline-end: 6px;
    display: grid;
    place-items: center;
    width: 24px;
    height: 24px;
    border-radius: var(--radius-s);
    color: var(--ink-3);
    opacity: 0;
  }
  [data-lines="3"] .flag {
    inset-block-end: 4px;
  }
  [data-lines="1"] .flag {
    inset-block-end: calc(50% - 12px);
  }
  article:hover .flag,
  article:has(:global(:focus-visible)) .flag,
  .flag[aria-pressed="true"] {
    opacity: 1;
  }
  .flag[aria-pressed="true"] {
    color: var(--flag);
  }
  svg {
    width: 15px;
    fill: none;
    stroke: currentColor;
    stroke-width: 2;
    stroke-linecap: round;
    stroke-linejoin: round;
  }
  .flag[aria-pressed="true"] svg {
    fill: currentColor;
  }
  /* A button that is not seen must not be touched. */
  @media (hover: none) {
    .flag[aria-pressed="false"] {
      display: none;
    }
  }
  .waiting {
    height: 100%;
    border-block-end: 1px solid var(--line);
    background: linear-gradient(var(--line), var(--line)) center / 70% 10px no-repeat;
    opacity: 0.6;
  }
</style>
