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
  import RowText from "./RowText.svelte";
  import { swipe } from "./swipe";

  let { id, index }: { id: string | undefined; index: number } = $props();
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
    class:unread={isUnread}
    class:open={view.isOpen(id)}
    class:selected={isSelected}
    draggable="true"
    {@attach swipe(toArchive, toTrash)}
    {@attach contextMenu(menuItems)}
    ondragstart={(event) => startDrag(event, id)}
  >
    <span class="mark">
      <Avatar person={isOutgoing ? email.to?.[0] : authorOf(email)} />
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
      <RowText {email} {members} {isOutgoing} {isUnread} {subject} />
    </a>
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
    position: relative;
    display: flex;
    gap: var(--space-3);
    height: 100%;
    touch-action: pan-y;
    user-select: none;
    -webkit-touch-callout: none;
    padding: 9px var(--space-3) 0 18px;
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
    inset-block-start: 26px;
    inset-inline-start: 5px;
    width: 7px;
    height: 7px;
    border-radius: 50%;
    background: var(--accent-ink);
  }
  .mark {
    position: relative;
    flex: none;
    width: 36px;
    height: 36px;
    margin-block-start: 2px;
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
    background: var(--accent) url("../ui/check.svg") center / 18px no-repeat;
  }
  a {
    flex: 1;
    min-width: 0;
    color: inherit;
    text-decoration: none;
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
    inset-block-start: 28px;
    inset-inline-end: var(--space-2);
    display: grid;
    place-items: center;
    width: 26px;
    height: 26px;
    border-radius: var(--radius-s);
    color: var(--ink-3);
    opacity: 0;
  }
  article:hover .flag,
  .flag:focus-visible,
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
    background:
      linear-gradient(var(--line), var(--line)) 64px 16px / 40% 10px no-repeat,
      linear-gradient(var(--line), var(--line)) 64px 38px / 62% 10px no-repeat;
    opacity: 0.6;
  }
</style>
