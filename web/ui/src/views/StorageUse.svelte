<!-- How much of the mailbox is in use, where an administrator has limited it. -->
<script lang="ts">
  import { jmap } from "../jmap/client";
  import { fileSize, t } from "../text";

  interface Quota {
    id: string;
    used: number;
    hardLimit: number;
  }

  const USING = ["urn:ietf:params:jmap:quota"];
  /** From here on the bar warns, as the mail to the owner does. */
  const NEARLY_FULL = 0.9;

  let quotas = $state.raw<Quota[]>([]);
  /** Mail is refused when the first of them is reached. */
  const fullest = $derived(quotas.toSorted((a, b) => share(b) - share(a))[0]);
  const isNearlyFull = $derived(fullest && share(fullest) >= NEARLY_FULL);

  function share({ used, hardLimit }: Quota): number {
    return used / Math.max(hardLimit, 1);
  }

  function label({ id, used, hardLimit }: Quota): string {
    if (id === "messages") return t("quota.messages", { used, limit: hardLimit });
    return t("quota.storage", { used: fileSize(used), limit: fileSize(hardLimit) });
  }

  async function load() {
    const args = { ids: ["storage", "messages"] };
    // Without an answer the last one stays.
    const response = await jmap.call<{ list: Quota[] }>("Quota/get", args, USING).catch(() => null);
    if (response) quotas = response.list;
  }

  $effect(() => {
    void load();
    return jmap.onChange((changed) => "Quota" in changed && void load());
  });
</script>

{#if fullest}
  <label class={{ warns: isNearlyFull }}>
    <progress value={fullest.used} max={fullest.hardLimit}></progress>
    {label(fullest)}
  </label>
{/if}

<style>
  label {
    display: grid;
    gap: var(--space-2);
    margin: var(--space-5) var(--space-3) 0;
    color: var(--ink-3);
    font-size: var(--text-s);
    --bar: var(--accent);
  }
  label.warns {
    color: var(--danger);
    --bar: var(--danger);
  }
  progress {
    appearance: none;
    width: 100%;
    height: 4px;
    border: 0;
    border-radius: var(--radius-round);
    background: var(--line);
    overflow: hidden;
  }
  progress::-webkit-progress-bar {
    background: var(--line);
  }
  progress::-webkit-progress-value {
    background: var(--bar);
  }
  progress::-moz-progress-bar {
    background: var(--bar);
  }
</style>
