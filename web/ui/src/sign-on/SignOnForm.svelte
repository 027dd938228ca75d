<!-- A login form with a button for each OpenID provider above it. It completes a flow from which the browser is back. -->
<script lang="ts">
  import { onMount, type Snippet } from "svelte";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import TextField from "../ui/TextField.svelte";
  import EntryForm from "../views/EntryForm.svelte";
  import {
    begin,
    explain,
    finish,
    loadOffer,
    type Outcome,
    type Provider,
    sendCode,
    takeResponse,
  } from "./flow";

  interface Props {
    title: string;
    /** Submits the password. */
    onsubmit: (event: SubmitEvent) => void;
    onsession: () => Promise<void>;
    children: Snippet;
  }
  let { title, onsubmit, onsession, children }: Props = $props();
  const response = takeResponse();
  let providers: Provider[] = $state.raw([]);
  let error: string | undefined = $state();
  let code = $state("");
  let isReturning = $state(response !== null);
  let isBusy = $state(false);
  const needsCode = $derived(error === "code-needed" || error === "wrong-code");

  async function run(step: Promise<Outcome>): Promise<void> {
    isBusy = true;
    const outcome = await step;
    if (!outcome.error && !outcome.url) await onsession();
    error = outcome.error;
    isBusy = isReturning = false;
  }
  function submitCode(event: SubmitEvent): void {
    event.preventDefault();
    void run(sendCode(code.trim()));
  }
  onMount(async () => {
    if (response !== null) void run(finish(response));
    ({ providers } = await loadOffer());
  });
</script>

<EntryForm {title} onsubmit={needsCode ? submitCode : onsubmit}>
  {#if error}<p class={{ error: error !== "code-needed" }} role="alert">{explain(error)}</p>{/if}
  {#if isReturning}
    <p role="status">{t("signOn.waiting")}</p>
  {:else if needsCode}
    <TextField
      label={t("login.code")}
      hint={t("login.codeHint")}
      bind:value={code}
      autocomplete="one-time-code"
      required
      {@attach (input) => input.focus()}
    />
    <Button kind="primary" type="submit" disabled={isBusy}>{t("login.submit")}</Button>
    <Button onclick={() => (error = undefined)}>{t("ui.cancel")}</Button>
  {:else}
    {#each providers as provider (provider.name)}
      <Button disabled={isBusy} onclick={() => run(begin(provider, error))}>
        <span>{t("signOn.logIn", { name: provider.label })}</span>
      </Button>
    {/each}
    {#if providers.length > 0}<hr />{/if}
    {@render children()}
  {/if}
</EntryForm>

<style>
  span {
    white-space: normal;
    overflow-wrap: anywhere;
  }
  hr {
    margin: 0;
    border: 0;
    border-block-start: 1px solid var(--line);
  }
</style>
