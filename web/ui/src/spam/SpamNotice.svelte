<!-- Explains why a message is in Junk. In other folders, it warns of impostors and programs. -->
<script lang="ts">
  import ShieldAlert from "@lucide/svelte/icons/shield-exclamation-point";
  import { jmap } from "../jmap/client";
  import { reportNotJunk } from "../mail/actions";
  import type { FullEmail } from "../mail/conversation.svelte";
  import { credibleSender } from "../mail/images";
  import { mailboxes } from "../mail/mailboxes.svelte";
  import { go } from "../mail/route.svelte";
  import { readFields } from "../mail/verdict";
  import { view } from "../mail/view.svelte";
  import Notice from "../parts/Notice.svelte";
  import { mayMoveTo } from "../sharing/rights";
  import { loadFilter } from "./filter";
  import { isAllowable, isAuthenticated, parseScore, scoreOf } from "./score";
  import { t } from "./text";

  let { email }: { email: FullEmail } = $props();
  const id = $derived(email.id);
  const isInJunk = $derived(Boolean(email.mailboxIds[mailboxes.byRole("junk")?.id ?? ""]));
  const claimed = $derived(parseScore(email["header:X-Junk-Score:all"]?.[0] ?? ""));
  // Only the whole header section shows who wrote the field, and most messages do not need that request.
  const isRelevant = $derived(!email.offline && (isInJunk || Boolean(claimed?.warnings.length)));
  const sender = $derived(jmap.isShared ? undefined : credibleSender(email));

  /** The open row, whichever others are ticked. */
  const rescue = () => reportNotJunk([view.list.ids.find((row) => row && view.isOpen(row)) ?? id]);

  async function allow(address: string) {
    await rescue();
    await (await import("../filters/fromMessage")).allowSender(address);
  }
</script>

{#if isRelevant}
  {#await readFields(id) then fields}
    {const score = $derived(scoreOf(fields))}
    {#if score}
      {const isFiltered = $derived(isInJunk && score.isSpam)}
      {const reasons = $derived(isFiltered ? score.against : score.warnings)}
      <Notice Icon={ShieldAlert} isWarning={score.warnings.length > 0}>
        {#if isInJunk && !isFiltered}<p>{t("spam.moved")}</p>{/if}
        {#if reasons.length > 0}
          <strong>{t(isFiltered ? "spam.why" : "spam.careful")}</strong>
          <ul>
            {#each reasons as reason (reason)}<li>{t(`spam.reason.${reason}`)}</li>{/each}
          </ul>
        {/if}
        {#if isInJunk && view.mailbox?.role === "junk" && mayMoveTo("inbox")}
          <div>
            <button onclick={rescue}>{t("action.notJunk")}</button>
            {#if sender?.includes("@") && isAllowable(score) && isAuthenticated(fields, sender)}
              {#await loadFilter() then { enabled }}
                {#if enabled}<button onclick={() => allow(sender)}>{t("spam.alwaysAllow")}</button>{/if}
              {:catch}<!-- It is not offered. -->{/await}
            {/if}
            {#if reasons.includes("blocked") && !jmap.isShared}
              <button onclick={() => go({ kind: "settings", section: "filters" })}>
                {t("filters.blockedSenders")}
              </button>
            {/if}
          </div>
        {/if}
      </Notice>
    {/if}
  {:catch}<!-- The message is shown without it. -->{/await}
{/if}

<style>
  strong {
    font-weight: 600;
  }
  ul {
    margin-block: var(--space-1);
    padding-inline-start: var(--space-4);
    list-style: disc;
  }
  div {
    display: flex;
    flex-wrap: wrap;
    gap: 0 var(--space-4);
  }
  button {
    padding-block: var(--space-1);
    font-weight: 600;
    text-align: start;
    text-decoration: underline;
    text-underline-offset: 2px;
  }
  @media print {
    div {
      display: none;
    }
  }
</style>
