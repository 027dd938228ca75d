<!-- Links to the accounts that are not shown, with their unread messages. -->
<script lang="ts">
  import House from "@lucide/svelte/icons/house";
  import Users from "@lucide/svelte/icons/users-round";
  import { onMount } from "svelte";
  import { jmap, type Id, type Invocation, type Mailbox } from "../jmap/client";
  import { t } from "../text";
  import NavLink from "../views/NavLink.svelte";
  import { accountUrl, sharedAccounts } from "./accounts.svelte";

  /** Each count makes the server read an account. */
  const COUNTED_MAX = 20;
  /** A busy account causes one request in this time. */
  const COUNT_DELAY_MS = 1_000;
  const shared = $derived(sharedAccounts().filter(({ id }) => id !== jmap.account));
  const own = $derived(jmap.isShared ? [{ id: jmap.ownAccount, name: t("sharing.ownMail") }] : []);
  let unread = $state.raw<Record<Id, number>>({});
  let timer: ReturnType<typeof setTimeout> | undefined;

  /** Those of the inbox; if that is not shared, those of all folders. */
  const unreadOf = (folders: Mailbox[] = []) =>
    folders.find(({ role }) => role === "inbox")?.unreadEmails ??
    folders.reduce((sum, { unreadEmails }) => sum + unreadEmails, 0);

  async function count() {
    timer = undefined;
    const calls = [...own, ...shared]
      .slice(0, COUNTED_MAX)
      .map(({ id }): Invocation<object> => [
        "Mailbox/get",
        { accountId: id, properties: ["role", "unreadEmails"] },
        id,
      ]);
    const responses: Invocation<{ list?: Mailbox[] }>[] = await jmap.batch(calls).catch(() => []);
    unread = Object.fromEntries(responses.map(([, { list }, id]) => [id, unreadOf(list)]));
  }

  onMount(() => {
    void count();
    return jmap.onChange((changed) => {
      if ("Elsewhere" in changed || "Session" in changed || changed.Mailbox === "")
        timer ??= setTimeout(() => void count(), COUNT_DELAY_MS);
    });
  });
</script>

{#snippet links(accounts: { id: Id; name: string }[], Icon: typeof House)}
  {#each accounts as { id, name } (id)}
    <NavLink href={accountUrl(id)} {name} title={name} isCurrent={false}>
      {#snippet icon()}<Icon size={18} />{/snippet}
      {#if unread[id]}
        <b aria-hidden="true">{unread[id]}</b>
        <span class="hidden-label">{t("folder.unread", { count: unread[id] })}</span>
      {/if}
    </NavLink>
  {/each}
{/snippet}

{#if own.length > 0}<div>{@render links(own, House)}</div>{/if}
{#if shared.length > 0}
  <h2>{t("sharing.accounts")}</h2>
  {@render links(shared, Users)}
{/if}

<style>
  div {
    margin-block-start: var(--space-4);
    padding-block-start: var(--space-4);
    border-block-start: 1px solid var(--line);
  }
  h2 {
    margin: var(--space-5) var(--space-3) var(--space-2);
    color: var(--ink-3);
  }
  h2,
  b {
    font-size: var(--text-s);
    font-weight: 600;
  }
</style>
