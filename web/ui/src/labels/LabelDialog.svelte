<!-- Name and colour of a new or an existing label. Renaming keeps its keyword. -->
<script lang="ts">
  import { go } from "../mail/route.svelte";
  import FormDialog from "../settings/FormDialog.svelte";
  import { t } from "../text";
  import TextField from "../ui/TextField.svelte";
  import { COLOURS, findLabel, labelsInUse, type Label } from "./labels.svelte";
  import { isShown, searchFor } from "./links";
  import { NAME_CHARACTERS_MAX, newLabel, saveLabel } from "./manage";

  let { label, close }: { label?: Label; close: () => void } = $props();
  // svelte-ignore state_referenced_locally
  let { name, colour } = $state({ ...(label ?? newLabel("")) });

  async function save() {
    name = name.trim();
    const known = findLabel(name);
    const standard = known && !labelsInUse().includes(known) ? known : undefined;
    const changed = { ...(label ?? standard ?? newLabel(name)), name, colour };
    const wasShown = label && isShown(searchFor(label));
    const failure = saveLabel(changed);
    if (!failure && wasShown) go({ kind: "search", text: searchFor(changed) }, true);
    return failure;
  }
</script>

<FormDialog title={t(label ? "label.edit" : "label.create")} {close} {save}>
  <TextField
    label={t("settings.name")}
    bind:value={name}
    required
    maxlength={NAME_CHARACTERS_MAX}
    autocomplete="off"
    autofocus
  />
  <div role="radiogroup" aria-label={t("label.colour")}>
    {#each COLOURS as value (value)}
      <input
        type="radio"
        name="colour"
        {value}
        bind:group={colour}
        aria-label={t(`label.${value}`)}
        style:background="var(--label-{value})"
      />
    {/each}
  </div>
</FormDialog>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
  }
  input {
    width: 30px;
    height: 30px;
    margin: 0;
    border-radius: 50%;
    appearance: none;
    cursor: pointer;
    forced-color-adjust: none;
  }
  input:checked {
    border: 2px solid var(--ink);
    box-shadow: inset 0 0 0 3px var(--raised);
  }
</style>
