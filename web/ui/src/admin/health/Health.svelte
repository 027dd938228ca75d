<!-- The cluster's health in one sentence, and what it can still lose. -->
<script lang="ts">
  import { locale } from "../../text";
  import type { Schema } from "../kit";
  import { TONE_ICONS, type Tone } from "../kit/tone";
  import { t } from "./text";

  let { health, isStale }: { health: Schema["Health"]; isStale: boolean } = $props();

  function describe(health: Schema["Health"]): [Tone, string, string?] {
    const { state, nodes, can_lose, critical, deferring = [] } = health;
    if (isStale) return ["plain", t("outdated")];
    const sentence = t(state, { nodes, count: can_lose });
    const names = new Intl.ListFormat(locale(), { type: "disjunction" }).format(critical);
    const risk = nodes > 1 && names ? t("critical", { names }) : undefined;
    if (state === "no-quorum" || state === "stalled") return ["bad", sentence, t("noQuorumHint")];
    if (deferring.length > 0) {
      return ["bad", t("deferring", { names: new Intl.ListFormat(locale()).format(deferring) }), risk];
    }
    if (state === "healthy") return ["good", sentence];
    if (state === "electing") return ["warning", sentence, t("electingHint")];
    if (nodes === 1) return ["info", t("single"), t("singleHint")];
    return ["warning", sentence, risk];
  }
  const [tone, sentence, hint] = $derived(describe(health));
  const Icon = $derived(TONE_ICONS[tone]);
</script>

<div class="health tone-{tone}" role="status">
  <Icon size={28} color="var(--tone)" />
  <div>
    <strong>{sentence}</strong>{#if hint}<p>{hint}</p>{/if}
  </div>
</div>

<style>
  .health {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    padding: var(--space-4) min(var(--space-5), 4vw);
    border: 1px solid color-mix(in srgb, var(--tone) 30%, transparent);
    border-radius: var(--radius-l);
    background: var(--tone-back);
  }
  strong {
    font-size: var(--text-l);
  }
</style>
