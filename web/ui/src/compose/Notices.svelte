<!-- What the sender should know: why a message was refused, other versions of the draft, new recipients. -->
<script lang="ts">
  import { listOf, t, type Key } from "../text";
  import type { Composer } from "./composer.svelte";
  import { newRecipients } from "./people";

  let { composer }: { composer: Composer } = $props();
  const REASONS = [
    ...[
      "noAddress",
      "noRecipients",
      "invalidRecipients",
      "tooManyRecipients",
      "forbiddenFrom",
      "forbiddenMailFrom",
    ],
    ...["overQuota", "tooLarge", "blobNotFound", "uploadFailed"],
  ];
  const refusal = $derived.by(() => {
    const { refusal: reason, refusedRecipients: refused } = composer;
    if (reason === "invalidRecipients" && refused.length > 0)
      return t("compose.refused.recipients", { count: refused.length, names: listOf(refused) });
    if (reason === "forbiddenToSend") return t("compose.refused.filter", { reason: composer.refusalText });
    return reason && t(`compose.refused.${REASONS.includes(reason) ? reason : "other"}` as Key);
  });
  let unknown: string[] = $state([]);

  $effect(() => {
    const { to, cc, bcc } = composer.content;
    let isCurrent = true;
    void newRecipients([...to, ...cc, ...bcc], composer.answered).then((found) => {
      if (isCurrent) unknown = found.map(({ email }) => email);
    });
    return () => (isCurrent = false);
  });
</script>

<div aria-live="polite">
  {#if refusal}<p class="refusal">{refusal}</p>{/if}
  {#if composer.isChangedElsewhere}<p>{t("compose.changedElsewhere")}</p>{/if}
  {#if composer.keeping === "failed"}<p class="refusal">{t("compose.notSaved")}</p>{/if}
  {#if unknown.length > 0}
    <p>{t("compose.firstTime", { count: unknown.length, names: listOf(unknown) })}</p>
  {/if}
</div>

<style>
  p {
    padding: var(--space-2) var(--space-5);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
    overflow-wrap: anywhere;
  }
  .refusal {
    background: var(--danger-back);
    color: var(--danger);
  }
  @media (max-width: 700px) {
    p {
      padding-inline: var(--space-4);
    }
  }
</style>
