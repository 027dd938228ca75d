<!-- Messages that are sent later. Each can be taken back, which opens it as a draft. -->
<script lang="ts">
  import type { Scheduled } from "../mail/scheduled.svelte";
  import { listOf, mediumDate, t } from "../text";
  import Button from "../ui/Button.svelte";
  import { scheduled, takeBack } from "./scheduled";

  /** Called when one of them is opened. */
  let { close }: { close: () => void } = $props();

  function edit(message: Scheduled) {
    close();
    void takeBack(message);
  }
  const recipients = ({ envelope }: Scheduled) =>
    listOf(envelope.rcptTo.slice(0, 3).map(({ email }) => email));
</script>

{#await scheduled() then messages}
  {#if messages.length > 0}
    <h3>{t("compose.scheduledMessages")}</h3>
    <ul>
      {#each messages as message (message.id)}
        <li>
          <div>
            <span>{message.subject || t("compose.new")}</span>
            <small>{mediumDate(message.sendAt)} · {recipients(message)}</small>
          </div>
          <Button onclick={() => edit(message)}>{t("compose.takeBack")}</Button>
        </li>
      {/each}
    </ul>
  {/if}
{/await}

<style>
  h3 {
    margin-block: var(--space-5) var(--space-2);
    font-size: var(--text-m);
    font-weight: 600;
  }
  li {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    padding-block: var(--space-2);
  }
  div {
    flex: 1;
    display: grid;
    min-width: 0;
    overflow-wrap: anywhere;
  }
  small {
    color: var(--ink-2);
    font-size: var(--text-s);
  }
</style>
