<!-- A delivery report in plain words: who did not get the message, and why. -->
<script lang="ts">
  import Info from "@lucide/svelte/icons/info";
  import MailWarning from "@lucide/svelte/icons/mail-exclamation-point";
  import type { BodyPart } from "../jmap/client";
  import { t } from "../text";
  import { outcomeOf, reasonOf, type DeliveryReport } from "./bounce";
  import { fileUrl } from "./files";
  import Notice from "./Notice.svelte";

  let { report, part }: { report: DeliveryReport; part?: BodyPart } = $props();
  /** More would bury the message. */
  const RECIPIENTS_MAX = 50;
  const isWarning = $derived(report.recipients.some(({ action }) => ["failed", "delayed"].includes(action)));
</script>

<Notice Icon={isWarning ? MailWarning : Info} {isWarning} {part}>
  {#each report.recipients.slice(0, RECIPIENTS_MAX) as recipient, index (index)}
    {const { email, original, diagnostic, status } = $derived(recipient)}
    {const reason = $derived(reasonOf(recipient))}
    <div>
      <p class="plain"><strong>{t(`bounce.${outcomeOf(recipient)}`, { address: email })}</strong></p>
      {#if reason}<p class="plain">{t(`bounce.reason.${reason}`)}</p>{/if}
      {#if original && original.toLowerCase() !== email.toLowerCase()}
        <p>{t("bounce.original", { address: original })}</p>
      {/if}
      {#if diagnostic || status}<p>{t("bounce.diagnostic")} <bdi>{diagnostic || status}</bdi></p>{/if}
    </div>
  {/each}
  {#if report.isTruncated || report.recipients.length > RECIPIENTS_MAX}<p>{t("bounce.more")}</p>{/if}
  {#if part}<a href={fileUrl({ ...part, name: "report.txt" })} download>{t("bounce.download")}</a>{/if}
</Notice>

<style>
  div:not(:last-child) {
    margin-block-end: var(--space-2);
  }
  .plain {
    font-size: var(--text-m);
  }
  strong {
    font-weight: 600;
  }
</style>
