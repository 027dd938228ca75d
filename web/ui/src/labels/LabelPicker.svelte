<!-- Sets and removes the labels of mail. Typing finds a label or names a new one; Enter takes the best match. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import type { Id } from "../jmap/types";
  import { view } from "../mail/view.svelte";
  import { fold, t } from "../text";
  import Dialog from "../ui/Dialog.svelte";
  import TextField from "../ui/TextField.svelte";
  import LabelIcon from "./LabelIcon.svelte";
  import { findLabel, labels, type Label } from "./labels.svelte";
  import { NAME_CHARACTERS_MAX, newLabel, saveLabel, setLabel } from "./manage";

  let { rows, close }: { rows?: Id[]; close: () => void } = $props();
  // Fixed now: a row that loses a label may leave the list, and another takes its place at the cursor.
  // svelte-ignore state_referenced_locally
  const fixed = rows ?? (view.isAllSelected ? undefined : view.targets());
  const targets = fixed ?? view.targets();
  let typed = $state("");
  let error = $state<string>();
  const name = $derived(typed.trim());
  const shown = $derived(labels().filter((label) => fold(label.name).includes(fold(name))));

  const countWith = ({ keyword }: Label) =>
    targets.filter((id) => view.conversationOf(id).some((email) => email.keywords[keyword])).length;
  const toggle = (label: Label) => void setLabel(label, countWith(label) < targets.length, fixed);

  function choose(known?: Label) {
    const label = known ?? newLabel(name);
    error = known ? undefined : (saveLabel(label) ?? undefined);
    if (error) return;
    toggle(label);
    close();
  }
  function submit(event: SubmitEvent) {
    event.preventDefault();
    if (name) choose(findLabel(name) ?? shown[0]);
    else close();
  }
</script>

<Dialog title={t("label.all")} {close} width="380px">
  <form onsubmit={submit}>
    <TextField
      label={t("label.find")}
      bind:value={typed}
      {error}
      maxlength={NAME_CHARACTERS_MAX}
      autocomplete="off"
      autofocus
    />
  </form>
  <div>
    {#each shown as label (label.keyword)}
      {const count = $derived(countWith(label))}
      <label>
        <input
          type="checkbox"
          checked={count > 0 && count === targets.length}
          indeterminate={count > 0 && count < targets.length}
          onchange={() => toggle(label)}
        />
        <LabelIcon colour={label.colour} />
        <bdi>{label.name}</bdi>
      </label>
    {/each}
    {#if name && !findLabel(name)}
      <button onclick={() => choose()}><Plus size={18} />{t("label.createNamed", { name })}</button>
    {/if}
  </div>
</Dialog>

<style>
  div {
    min-height: 240px;
    margin-block-start: var(--space-3);
  }
  label,
  button {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    width: 100%;
    min-height: 36px;
    padding-inline: var(--space-2);
    border-radius: var(--radius-s);
    cursor: pointer;
    overflow-wrap: anywhere;
  }
  label:hover,
  button:hover {
    background: var(--hover);
  }
</style>
