<!-- Makes, replaces and ends the secret link at which anyone can subscribe to a calendar. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { reasonOf } from "../../settings/objects";
  import Secret from "../../settings/Secret.svelte";
  import { visible } from "../../text";
  import Button from "../../ui/Button.svelte";
  import Dialog from "../../ui/Dialog.svelte";
  import type { Calendar } from "../types";
  import { endLink, makeLink, readLink, type Link } from "./changes";
  import { t } from "./text";

  let { calendar, close }: { calendar: Calendar; close: () => void } = $props();
  /** Unknown after a failure: the change may have been made. */
  let link = $state.raw<Link>();
  let failure = $state("");
  let isBusy = false;

  async function run(change: (calendar: Calendar) => Promise<Link>) {
    if (isBusy) return;
    isBusy = true;
    try {
      [link, failure] = [await change(calendar), ""];
    } catch (error) {
      [link, failure] = [undefined, reasonOf(error)];
    }
    isBusy = false;
  }
  onMount(() => void run(readLink));

  /** One button through all states, so that it keeps the focus. */
  const main = $derived.by(() => {
    if (!link) return { label: t("ui.retry"), run: () => run(readLink) };
    if (link.url) return { label: t("settings.done"), run: close };
    return {
      label: t(link.isPublic ? "calendars.linkReplace" : "calendars.linkMake"),
      run: () => run(makeLink),
    };
  });
</script>

<Dialog title={t("calendars.linkTitle", { name: visible(calendar.name) })} {close}>
  <div>
    <p>{t("calendars.linkHint")}</p>
    <p role="status">
      {#if link?.isPublic}{t(link.url ? "calendars.linkOnce" : "calendars.linkExists")}{/if}
    </p>
    {#if link?.url}<Secret text={link.url} />{/if}
    {#if failure}<p class="failure" role="alert">{failure}</p>{/if}
  </div>
  {#snippet actions()}
    {#if link?.isPublic}<Button kind="danger" onclick={() => run(endLink)}>
        {t("calendars.linkEnd")}
      </Button>{/if}
    {#if link || failure}<Button kind="primary" onclick={() => main.run()}>{main.label}</Button>{/if}
  {/snippet}
</Dialog>

<style>
  div {
    display: grid;
    gap: var(--space-3);
  }
  [role="status"] {
    font-weight: 600;
  }
  .failure {
    color: var(--danger);
  }
</style>
