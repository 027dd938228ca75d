<!-- The names of a row's attachments, those of the newest message first, for a flex container.
     Where a search has found some, only those are named. -->
<script lang="ts">
  import type { BodyPart, EmailSummary } from "../jmap/client";
  import { fileNames, wantFileNames } from "../mail/fileNames";
  import { fileName } from "../parts/files";

  let { members, found = [], max }: { members: EmailSummary[]; found?: BodyPart[]; max: number } = $props();
  const MESSAGES_MAX = 5;
  const ids = $derived(
    members
      .filter(({ hasAttachment }) => hasAttachment)
      .slice(-MESSAGES_MAX)
      .map(({ id }) => id)
      .reverse(),
  );
  const isFound = $derived(found.length > 0);
  const names = $derived([
    ...new Set(isFound ? found.map(fileName) : ids.flatMap((id) => fileNames.get(id) ?? [])),
  ]);
  const rest = $derived(names.slice(max));

  $effect(() => (isFound ? undefined : wantFileNames(ids)));
</script>

{#each names.slice(0, max) as name (name)}
  <bdi class={["file", { found: isFound }]} title={name}>
    {#if isFound}<mark>{name}</mark>{:else}{name}{/if}
  </bdi>
{/each}
{#if rest.length > 0}<bdi title={rest.join(", ")}>+{rest.length}</bdi>{/if}

<style>
  bdi {
    flex: none;
    color: var(--ink-2);
    font-size: 0.75rem;
    line-height: 16px;
    white-space: nowrap;
  }
  .file {
    max-width: min(160px, 36%);
    overflow: hidden;
    padding-inline: 6px;
    border: 1px solid var(--line);
    border-radius: var(--radius-s);
    background: var(--surface-2);
    text-overflow: ellipsis;
  }
  .found {
    max-width: min(240px, 60%);
    border-color: transparent;
    background: var(--mark);
    color: var(--ink);
  }
</style>
