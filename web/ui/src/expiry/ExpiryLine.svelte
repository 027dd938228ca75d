<!-- Says above the list of a folder how long it keeps its messages, if they expire. -->
<script lang="ts">
  import type { Mailbox } from "../jmap/client";
  import ListNote from "../views/ListNote.svelte";
  import { loadRetention, retentions } from "./retention";

  let { mailbox }: { mailbox: Mailbox } = $props();
  const { id, name, parentId, role } = $derived(mailbox);
  const seconds = $derived(retentions.get(id)?.seconds);
  const loadTexts = () => import("./text");

  $effect(() => {
    // The site's default follows from these.
    void [name, parentId, role];
    loadRetention(id).catch(() => undefined);
  });
</script>

{#if seconds}
  {#await loadTexts() then { t, duration, whatStays }}
    <ListNote>{t("expiry.line", { time: duration(seconds) })} {whatStays(role)}</ListNote>
  {:catch}<!-- The list is shown without it. -->{/await}
{/if}
