<!-- The messages that are sent later, the next one first. Each can be edited or cancelled. -->
<script lang="ts">
  import { formatRoute } from "../mail/route.svelte";
  import { waiting, type Waiting } from "../mail/scheduled.svelte";
  import { listOf, mediumDate, t } from "../text";
  import Button from "../ui/Button.svelte";
  import { cancelScheduled, editScheduled } from "../views/onDemand";

  const messages = $derived(waiting());
  const link = ({ email }: Waiting) =>
    formatRoute({ kind: "folder", folder: Object.keys(email.mailboxIds)[0], emailId: email.id });
</script>

<h1>{t("scheduled.folder")}</h1>
{#if messages?.length}
  <ul>
    {#each messages as message (message.id)}
      {const id = $derived(`scheduled-${message.id}`)}
      <li>
        <a href={link(message)}>
          <strong {id}><bdi>{message.email.subject || t("mail.noSubject")}</bdi></strong>
          <span>{listOf(message.envelope.rcptTo.map(({ email }) => email))}</span>
          <span><bdi>{message.email.preview}</bdi></span>
        </a>
        <time datetime={message.sendAt}>{mediumDate(message.sendAt)}</time>
        <div>
          <Button aria-describedby={id} onclick={() => editScheduled(message)}>{t("scheduled.edit")}</Button>
          <Button aria-describedby={id} onclick={() => cancelScheduled(message)}>
            {t("scheduled.cancel")}
          </Button>
        </div>
      </li>
    {/each}
  </ul>
{:else}
  <p role="status">{t(messages ? "scheduled.none" : "ui.loading")}</p>
{/if}

<style>
  h1,
  li {
    padding: var(--space-3) var(--space-4);
    border-block-end: 1px solid var(--line);
  }
  h1 {
    font-size: var(--text-l);
    font-weight: 600;
  }
  li,
  div {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    gap: var(--space-2);
  }
  a {
    display: grid;
    flex: 1 1 320px;
    color: inherit;
    text-decoration: none;
  }
  a:hover strong {
    text-decoration: underline;
  }
  a > * {
    overflow: hidden;
    text-overflow: ellipsis;
    white-space: nowrap;
  }
  span,
  time {
    margin-inline-end: var(--space-2);
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  p {
    padding: 18vh var(--space-5) 0;
    color: var(--ink-2);
    text-align: center;
  }
</style>
