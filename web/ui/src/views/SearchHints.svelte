<!-- Suggestions below the search field. -->
<script lang="ts">
  import { labels } from "../labels/labels.svelte";
  import { emails } from "../mail/emails.svelte";
  import { isStandard, mailboxes, mailboxPath } from "../mail/mailboxes.svelte";
  import { suggestValues, type Suggestion } from "../mail/suggestions";
  import { t, type Key } from "../text";

  let { text, take }: { text: string; take: (text: string) => void } = $props();
  const OPERATORS: [text: string, label: Key][] = [
    ["from:", "search.from"],
    ["to:", "search.to"],
    ["subject:", "search.subject"],
    ["has:attachment ", "search.attachment"],
    ["is:unread ", "search.unread"],
    ["in:", "search.in"],
    ["label:", "search.withLabel"],
    ["older_than:1y ", "search.olderThan"],
    ["after:", "search.after"],
    ["before:", "search.before"],
  ];
  const operators = $derived(
    OPERATORS.map(([text, label]) => ({ text, added: text.trim(), label: t(label) })),
  );
  const folders = $derived(
    mailboxes.rows.map(({ mailbox }) => ({
      slug: (isStandard(mailbox) && mailbox.role) || mailboxPath(mailbox.id),
      name: mailboxPath(mailbox.id),
    })),
  );
  const suggestions = $derived<Suggestion[]>(
    text.trim() === ""
      ? operators
      : suggestValues(text, { people: emails.people(), folders, labels: labels().map(({ name }) => name) }),
  );
</script>

{#if suggestions.length > 0}
  <div role="group" aria-label={t("search.hints")}>
    {#each suggestions as suggestion (suggestion)}
      <button onclick={() => take(suggestion.text)}>
        <code>{suggestion.added}</code>
        {#if suggestion.label !== suggestion.added}<bdi>{suggestion.label}</bdi>{/if}
      </button>
    {/each}
  </div>
{/if}

<style>
  div {
    position: absolute;
    inset-block-start: calc(100% + var(--space-1));
    inset-inline: 0;
    z-index: 10;
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    padding: var(--space-3);
    border-radius: var(--radius);
    background: var(--raised);
    box-shadow: var(--shadow);
  }
  button {
    max-width: 100%;
    overflow: hidden;
    padding: 5px var(--space-3);
    border: 1px solid var(--line);
    border-radius: var(--radius-round);
    font-size: var(--text-s);
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  button:hover {
    background: var(--hover);
  }
  code {
    color: var(--accent-ink);
    font-family: var(--font-mono);
  }
</style>
