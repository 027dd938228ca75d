<!-- A rule: its conditions and what happens to the messages that meet them. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import FormDialog from "../settings/FormDialog.svelte";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import TextField from "../ui/TextField.svelte";
  import ActionFields from "./ActionFields.svelte";
  import ApplyDialog from "./ApplyDialog.svelte";
  import ConditionFields from "./ConditionFields.svelte";
  import type { Action, Condition, Rule } from "./rules";

  interface Props {
    rule: Rule | null;
    isNew?: boolean;
    close: () => void;
    /** Returns why it failed, or `null`. */
    save: (rule: Rule) => Promise<string | null>;
  }
  let { rule, isNew = !rule, close, save }: Props = $props();
  const newCondition = (): Condition => ({ field: "from", test: "contains", value: "" });
  const newAction = (): Action => ({ action: "move", value: "" });
  // svelte-ignore state_referenced_locally (the form changes its own copy)
  const given = rule;
  const edited: Rule = $state(
    given
      ? structuredClone(given)
      : { name: "", match: "all", conditions: [newCondition()], actions: [newAction()], stop: true },
  );
  let appliesNow = $state(false);
  let applied = $state.raw<Rule>();

  async function store() {
    const next = $state.snapshot(edited);
    next.name = next.name.trim();
    const failure = await save(next);
    if (failure === null && appliesNow) applied = next;
    return failure;
  }
</script>

{#if applied}
  <ApplyDialog rule={applied} {close} />
{:else}
  <FormDialog
    title={t(isNew ? "filters.newRule" : "filters.rule")}
    stays={appliesNow}
    {close}
    save={store}
    width="640px"
  >
    <TextField label={t("settings.name")} bind:value={edited.name} required autofocus />
    <SelectField
      label={t("filters.match")}
      bind:value={edited.match}
      options={[
        ["all", t("filters.all")],
        ["any", t("filters.any")],
      ]}
    />
    <fieldset>
      <legend>{t("filters.conditions")}</legend>
      {#each edited.conditions as condition, at (condition)}
        <ConditionFields
          {condition}
          remove={edited.conditions.length > 1 ? () => edited.conditions.splice(at, 1) : undefined}
        />
      {/each}
      <Button onclick={() => edited.conditions.push(newCondition())}>
        <Plus size={17} />{t("filters.addCondition")}
      </Button>
    </fieldset>
    <fieldset>
      <legend>{t("filters.actions")}</legend>
      {#each edited.actions as action, at (action)}
        <ActionFields
          {action}
          remove={edited.actions.length > 1 ? () => edited.actions.splice(at, 1) : undefined}
        />
      {/each}
      <Button onclick={() => edited.actions.push(newAction())}>
        <Plus size={17} />{t("filters.addAction")}
      </Button>
    </fieldset>
    <label><input type="checkbox" bind:checked={edited.stop} />{t("filters.stop")}</label>
    <label><input type="checkbox" bind:checked={appliesNow} />{t("filters.applyToo")}</label>
  </FormDialog>
{/if}

<style>
  fieldset {
    display: grid;
    justify-items: start;
    gap: var(--space-3);
    min-width: 0;
    margin: 0;
    padding: 0;
    border: 0;
  }
  legend {
    padding: 0;
    margin-block-end: var(--space-2);
    font-weight: 600;
  }
  label {
    display: flex;
    align-items: center;
    gap: var(--space-2);
  }
</style>
