<!-- Shows each step of a login. -->
<script lang="ts">
  import { VERBATIM } from "../forms";
  import { api, FormDialog, Notice, TextField, type Schema } from "../kit";
  import { TONE_ICONS } from "../kit/tone";
  import { t } from "./text";

  const TONES = { accepted: "good", possible: "info", rejected: "bad", unavailable: "warning" } as const;

  let { close }: { close: () => void } = $props();
  let address = $state("");
  let password = $state("");
  let result: Schema["LoginTest"] | null = $state(null);

  async function save() {
    result = null;
    result = await api.post("/auth/test", {
      body: { address: address.trim(), password: password || undefined },
    });
  }
</script>

<FormDialog title={t("test")} submit={t("runTest")} width="560px" stays {close} {save}>
  <TextField label={t("address")} bind:value={address} required {...VERBATIM} />
  <TextField
    label={t("password")}
    hint={t("passwordHint")}
    type="password"
    autocomplete="new-password"
    bind:value={password}
  />
  {#if result}
    <Notice tone={TONES[result.outcome]}>{t(result.outcome)}</Notice>
    <ol>
      {#each result.steps as { name, ok, detail }, index (index)}
        {const tone = $derived(ok ? "good" : "bad")}
        {const Icon = $derived(TONE_ICONS[tone])}
        <li class="tone-{tone}">
          <Icon size={20} color="var(--tone)" role="img" aria-label={t(ok ? "passed" : "failed")} />
          <p lang="en"><strong>{name}:</strong> {detail}</p>
        </li>
      {/each}
    </ol>
  {/if}
</FormDialog>

<style>
  ol {
    display: grid;
    gap: var(--space-2);
    margin: 0;
    padding: 0;
  }
  li {
    display: flex;
    gap: var(--space-2);
  }
</style>
