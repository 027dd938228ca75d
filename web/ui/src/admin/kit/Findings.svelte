<!-- The findings of `doctor`, the worst first. -->
<script lang="ts">
  import type { Schema } from "./api";
  import Prose from "./Prose.svelte";
  import { checks, t } from "./text";
  import { TONE_ICONS } from "./tone";

  let { findings }: { findings: Schema["Finding"][] } = $props();
  const TONES = { problem: "bad", warning: "warning", ok: "good", skipped: "plain" } as const;
  const sorted = $derived(
    Object.keys(TONES).flatMap((kind) => findings.filter(({ severity }) => severity === kind)),
  );
</script>

<ul class="stack">
  {#each sorted as { check, severity, text, remedy }, index (index)}
    {@const Icon = TONE_ICONS[TONES[severity]]}
    <li class="tone-{TONES[severity]}">
      <Icon size={20} color="var(--tone)" role="img" aria-label={t(severity)} />
      <div>
        <p><strong>{checks(check)}:</strong> <Prose {text} /></p>
        {#if remedy}<p class="muted small"><Prose text={remedy} /></p>{/if}
      </div>
    </li>
  {/each}
</ul>

<style>
  li {
    display: flex;
    gap: var(--space-3);
  }
</style>
