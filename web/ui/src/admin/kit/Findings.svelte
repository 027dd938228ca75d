<!-- The findings of `doctor`, the worst first, with links to where they can be fixed. -->
<script lang="ts">
  import { adviceFor, type Place, SCREENS } from "./advice";
  import type { Schema } from "./api";
  import Prose from "./Prose.svelte";
  import { advice, checks, places, t } from "./text";
  import { TONE_ICONS } from "./tone";

  interface Props {
    findings: Schema["Finding"][];
    /** Where links lead instead of the console's screens. */
    links?: Partial<Record<Place, string>>;
  }
  let { findings, links }: Props = $props();
  const TONES = { problem: "bad", warning: "warning", ok: "good", skipped: "plain" } as const;
  const sorted = $derived(
    Object.keys(TONES).flatMap((kind) => findings.filter(({ severity }) => severity === kind)),
  );
</script>

<ul class="stack">
  {#each sorted as { check, severity, text, remedy }, index (index)}
    {const Icon = $derived(TONE_ICONS[TONES[severity]])}
    {const own = $derived(adviceFor({ check, severity }))}
    <li class="tone-{TONES[severity]}">
      <Icon size={20} color="var(--tone)" role="img" aria-label={t(severity)} />
      <div>
        <p><strong>{checks(check)}:</strong> <Prose {text} /></p>
        {#if own}
          <p class="muted small">{advice(own.text)}</p>
          <p class="inline small">
            {#each own.places as place (place)}<a href={links?.[place] ?? SCREENS[place]}>
                {places(place)}
              </a>{/each}
          </p>
        {:else if remedy}<p class="muted small"><Prose text={remedy} /></p>{/if}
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
