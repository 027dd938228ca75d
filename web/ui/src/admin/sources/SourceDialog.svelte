<!-- Adds or changes a source. Its secret arrives masked, and the mask is sent back unless it is replaced. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { VERBATIM } from "../forms";
  import { api, ApiError, Checkbox, common, FormDialog, TextField, type Schema } from "../kit";
  import Field from "./Field.svelte";
  import { commonFields, entriesOf, OPTIONS, optionsOf, valuesOf, withLabels, type Kind } from "./fields";
  import { t } from "./text";

  interface Props {
    kind: Kind;
    source?: Schema["Source"];
    stored: (reply: Schema["SourceStored"] | null) => void;
    close: () => void;
  }

  let { kind, source, stored, close }: Props = $props();
  const old = untrack(() => source);
  const oldOptions = old ? optionsOf(old) : {};
  const groups = $state(
    untrack(() => [entriesOf(OPTIONS[kind], oldOptions), entriesOf(commonFields(kind), old ?? {})]),
  );
  let name = $state(old?.name ?? untrack(() => kind));
  let skipsProbe = $state(false);
  let isExpanded = $state(false);

  async function save() {
    const [own, shared] = groups.map(valuesOf);
    const options = { [kind]: { ...oldOptions, ...own } };
    const body = {
      source: { ...old, ...shared, name: name.trim(), options } as Schema["Source"],
      no_probe: skipsProbe,
    };
    try {
      const reply = await (old
        ? api.put("/auth/sources/{name}", { path: { name }, body })
        : api.post("/auth/sources", { body }));
      stored(reply);
    } catch (error) {
      if (error instanceof ApiError) error.message = withLabels(error.message);
      throw error;
    }
  }
</script>

{#snippet fields(advanced: boolean)}
  {#each groups as group (group)}
    {#each group as entry, index (entry.key)}
      {#if Boolean(entry.advanced) === advanced}<Field bind:entry={group[index]} />{/if}
    {/each}
  {/each}
{/snippet}

<FormDialog title={old?.name ?? t(kind)} submit={common(old ? "save" : "add")} width="560px" {close} {save}>
  {#if !old}<TextField label={t("name")} bind:value={name} required {...VERBATIM} />{/if}
  {#if !old && kind === "oidc"}
    <TextField
      label={t("redirect")}
      hint={t("redirectHint")}
      value="{location.origin}/login/sso/callback"
      readonly
    />
  {/if}
  {@render fields(false)}
  <details bind:open={isExpanded} oninvalidcapture={() => (isExpanded = true)}>
    <summary>{t("advanced")}</summary>
    <div class="stack">
      {@render fields(true)}
      <Checkbox label={t("noProbe")} bind:checked={skipsProbe} />
    </div>
  </details>
</FormDialog>

<style>
  details div {
    margin-top: var(--space-4);
  }
</style>
