<!-- All addresses of a message and its exact date. -->
<script lang="ts">
  import type { FullEmail } from "../mail/conversation.svelte";
  import { readVerdict } from "../mail/verdict";
  import { longDate, t, type Key } from "../text";
  import PersonButton from "./PersonButton.svelte";

  let { email }: { email: FullEmail } = $props();
  const FIELDS: [Key, "from" | "replyTo" | "to" | "cc" | "bcc"][] = [
    ["reader.from", "from"],
    ["reader.replyTo", "replyTo"],
    ["reader.toField", "to"],
    ["reader.cc", "cc"],
    ["reader.bcc", "bcc"],
  ];
</script>

<dl>
  {#each FIELDS as [label, field] (field)}
    {#if email[field]?.length}
      <dt>{t(label)}</dt>
      <dd>
        {#each email[field] as person}<bdi>
            <PersonButton {person} text={person.name || person.email} />{person.name && ` <${person.email}>`}
          </bdi>{/each}
      </dd>
    {/if}
  {/each}
  <dt>{t("reader.date")}</dt>
  <dd>{longDate(email.sentAt ?? email.receivedAt)}</dd>
  {#await readVerdict(email) then verdict}
    {#if verdict}
      <dt>{t("verdict.label")}</dt>
      <dd>{t(`verdict.${verdict.kind}`, { domain: verdict.domain })}</dd>
    {/if}
  {:catch}<!-- The header section can be read in the source. -->{/await}
</dl>

<style>
  dl {
    display: grid;
    grid-template-columns: auto minmax(0, 1fr);
    gap: var(--space-1) var(--space-4);
    max-height: 40vh;
    margin: 0 var(--space-4) var(--space-3);
    overflow: auto;
    padding: var(--space-3);
    border-radius: var(--radius);
    background: var(--surface-2);
    font-size: var(--text-s);
  }
  dt {
    color: var(--ink-3);
  }
  bdi {
    display: block;
    overflow-wrap: anywhere;
  }
  @media print {
    dl {
      max-height: none;
      overflow: visible;
      padding: 0 0 var(--space-3);
      border-block-end: 1px solid var(--line);
      border-radius: 0;
      background: none;
    }
  }
</style>
