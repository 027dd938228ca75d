<!-- The text of a Sieve script, with its errors by line. -->
<script lang="ts">
  import { untrack } from "svelte";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import TextArea from "../ui/TextArea.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { readBlocked, withBlocked } from "./blocked";
  import { saveScript, type StoredScript } from "./stored";

  let { script, saved }: { script: StoredScript; saved: (script: StoredScript) => void } = $props();
  // svelte-ignore state_referenced_locally (the editor changes its own copy)
  let text = $state(script.text);
  let errors: string[] = $state([]);
  let isBusy = $state(false);
  let form: HTMLFormElement;

  // The list of blocked senders changes the same script; unsaved edits stay.
  $effect(() => {
    const [blocked, edited] = [readBlocked(script.text), untrack(() => text)];
    if (blocked.join() !== readBlocked(edited).join()) text = withBlocked(edited, blocked);
  });

  async function save(event: SubmitEvent) {
    event.preventDefault();
    isBusy = true;
    const result = await saveScript(script, text);
    isBusy = false;
    errors = typeof result === "string" ? result.split("\n") : [];
    if (typeof result === "string") return;
    showToast(t("settings.saved"));
    saved(result);
  }

  /** Selects the line that an error names. */
  function show(error: string) {
    const line = Number(/^line (\d+)/.exec(error)?.[1] ?? 1);
    const lines = text.split("\n");
    const start = lines.slice(0, line - 1).join("\n").length + (line > 1 ? 1 : 0);
    const area = form.querySelector("textarea")!;
    area.focus();
    area.setSelectionRange(start, start + (lines[line - 1] ?? "").length);
  }
</script>

<form bind:this={form} onsubmit={save}>
  <TextArea label={t("filters.script")} bind:value={text} rows={22} spellcheck={false} wrap="off" dir="ltr" />
  {#if errors.length > 0}
    <ul role="alert">
      {#each errors as error, at (at)}
        <li><button type="button" onclick={() => show(error)}>{error}</button></li>
      {/each}
    </ul>
  {/if}
  <div><Button kind="primary" type="submit" disabled={isBusy}>{t("settings.save")}</Button></div>
</form>

<style>
  form {
    display: grid;
    gap: var(--space-4);
  }
  form :global(textarea) {
    font-family: var(--font-mono, monospace);
    font-size: var(--text-s);
  }
  ul {
    margin: 0;
    padding: 0;
    list-style: none;
  }
  li button {
    padding-block: var(--space-1);
    color: var(--danger);
    text-align: start;
  }
</style>
