<!-- Asks which occurrences of a series are meant, or whether to move a meeting or delete an event. -->
<script lang="ts">
  import { onMount, untrack } from "svelte";
  import Button from "../ui/Button.svelte";
  import Dialog from "../ui/Dialog.svelte";
  import type { Question } from "./dialogs.svelte";
  import { t } from "./text";

  let { question }: { question: Question } = $props();
  const { kind, title, ranges, notifies, time, shifted, fitsAll, removed, answer } = untrack(() => question);
  const TITLES = {
    change: "calendar.changeSeries",
    move: "calendar.moveMeeting",
    delete: "calendar.delete",
  } as const;
  const BUTTONS = {
    change: "calendar.save",
    move: "calendar.saveAndNotify",
    delete: "action.delete",
  } as const;
  const id = $props.id();
  let range = $state(ranges[0]);
  const lost = $derived(removed?.[range]);
  let form: HTMLFormElement;

  onMount(() => form.closest("dialog")?.querySelector<HTMLElement>("input, [type=submit]")?.focus());

  function submit(event: SubmitEvent) {
    event.preventDefault();
    answer(range);
  }
</script>

<Dialog title={t(TITLES[kind])} close={() => answer(null)} width="420px">
  <form {id} bind:this={form} onsubmit={submit}>
    <p id="{id}-title"><bdi>{title}</bdi></p>
    {#if time}<span>{time}</span>{/if}
    {#if ranges.length > 1 || kind === "change"}
      <div role="radiogroup" aria-labelledby="{id}-title" aria-describedby={removed && `${id}-removed`}>
        {#each ranges as one (one)}
          <label>
            <input type="radio" name="range" value={one} bind:group={range} />{t(`calendar.range.${one}`)}
          </label>
        {/each}
      </div>
    {/if}
    {#if shifted}
      <p role="status">{range === "this" ? "" : t("calendar.shiftsDays", { repetition: shifted })}</p>
    {/if}
    {#if fitsAll === false}<small>{t("calendar.notForAll")}</small>{/if}
    {#if removed}
      <p id="{id}-removed" class="removed" role="status">
        {#if lost}{t("calendar.removesEdited", { count: lost })}
        {:else if lost === null}{t("calendar.mayRemoveEdited")}{/if}
      </p>
    {/if}
    {#if notifies}<small>{t(time ? "calendar.asksAgain" : "calendar.notifies")}</small>{/if}
  </form>
  {#snippet actions()}
    <Button onclick={() => answer(null)}>{t("ui.cancel")}</Button>
    <Button kind={kind === "delete" ? "danger" : "primary"} type="submit" form={id}>
      {t(BUTTONS[kind])}
    </Button>
  {/snippet}
</Dialog>

<style>
  form {
    display: grid;
    gap: var(--space-2);
  }
  p {
    font-weight: 500;
    overflow-wrap: anywhere;
  }
  .removed {
    color: var(--danger);
  }
  label {
    display: flex;
    align-items: center;
    gap: var(--space-3);
    min-height: var(--control);
  }
  small {
    color: var(--ink-3);
    font-size: var(--text-s);
  }
</style>
