<!-- The rules in the order in which they apply. Each change is stored at once. -->
<script lang="ts">
  import ArrowDown from "@lucide/svelte/icons/arrow-down";
  import ArrowUp from "@lucide/svelte/icons/arrow-up";
  import Pencil from "@lucide/svelte/icons/pencil";
  import Play from "@lucide/svelte/icons/play";
  import Plus from "@lucide/svelte/icons/plus";
  import Trash from "@lucide/svelte/icons/trash";
  import Group from "../settings/Group.svelte";
  import Row from "../settings/Row.svelte";
  import Rows from "../settings/Rows.svelte";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import IconButton from "../ui/IconButton.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import ApplyDialog from "./ApplyDialog.svelte";
  import { describe } from "./describe";
  import RuleDialog from "./RuleDialog.svelte";
  import type { Rule } from "./rules";

  interface Props {
    rules: Rule[];
    /** Returns why it failed, or `null`. */
    save: (rules: Rule[]) => Promise<string | null>;
  }
  let { rules, save }: Props = $props();
  // svelte-ignore state_referenced_locally (the list changes its own copy)
  let shown = $state.raw(rules);
  let applied = $state.raw<Rule>();
  /** The place of the rule that is edited; that behind the last one is a new rule. */
  let edited: number | null = $state(null);
  let isBusy = $state(false);

  async function store(next: Rule[]): Promise<string | null> {
    isBusy = true;
    const failure = await save(next);
    isBusy = false;
    if (failure === null) shown = next;
    return failure;
  }
  async function storeNow(next: Rule[]) {
    const failure = await store(next);
    if (failure !== null) showToast(failure, { kind: "error" });
  }
  const swap = (at: number) => storeNow(shown.toSpliced(at, 2, shown[at + 1], shown[at]));
</script>

<Group title={t("settings.filters")} hint={t("filters.hint")}>
  {#snippet action()}
    <Button onclick={() => (edited = shown.length)}><Plus size={17} />{t("filters.newRule")}</Button>
  {/snippet}
  {#if shown.length > 0}
    <Rows>
      {#each shown as rule, at (rule)}
        {const name = $derived(rule.name)}
        <Row title={name} hint={describe(rule)}>
          <div class="buttons">
            <IconButton label={t("filters.applyRule", { name })} onclick={() => (applied = rule)}>
              <Play size={17} />
            </IconButton>
            <IconButton
              label={t("filters.moveUp", { name })}
              disabled={isBusy || at === 0}
              onclick={() => swap(at - 1)}
            >
              <ArrowUp size={17} />
            </IconButton>
            <IconButton
              label={t("filters.moveDown", { name })}
              disabled={isBusy || at === shown.length - 1}
              onclick={() => swap(at)}
            >
              <ArrowDown size={17} />
            </IconButton>
            <IconButton
              label={t("filters.editRule", { name })}
              disabled={isBusy}
              onclick={() => (edited = at)}
            >
              <Pencil size={17} />
            </IconButton>
            <IconButton
              label={t("filters.deleteRule", { name })}
              disabled={isBusy}
              onclick={() => storeNow(shown.toSpliced(at, 1))}
            >
              <Trash size={17} />
            </IconButton>
          </div>
        </Row>
      {/each}
    </Rows>
  {/if}
</Group>
{#if edited !== null}
  {const at = $derived(edited)}
  <RuleDialog
    rule={shown[at] ?? null}
    close={() => (edited = null)}
    save={(rule) => store(shown.toSpliced(at, 1, rule))}
  />
{/if}
{#if applied}<ApplyDialog rule={applied} close={() => (applied = undefined)} />{/if}

<style>
  .buttons {
    display: flex;
    flex-wrap: wrap;
    justify-content: end;
    max-width: 42%;
  }
</style>
