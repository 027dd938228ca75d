<!-- Whether the filter is on, what it has done, and what it has learned. -->
<script lang="ts">
  import { isAdmin } from "../forms";
  import { api, Button, common, Loaded, Notice, resource } from "../kit";
  import Model from "./Model.svelte";
  import Rates from "./Rates.svelte";
  import SwitchDialog from "./SwitchDialog.svelte";
  import { t } from "./text";
  import Weeks from "./Weeks.svelte";

  const loaded = resource(() => api.get("/spam"), { everyMs: 30_000 });
  let switchingTo = $state<boolean>();
</script>

<Loaded of={loaded}>
  {#snippet children(status)}
    {const { enabled, threshold, missing, month, weeks = [] } = $derived(status)}
    <Notice tone={enabled ? "good" : "info"}>
      {t(enabled ? "isOn" : "isOff", { threshold })}
      {#snippet actions()}
        <a class="button" href="#/settings?q=spam">{t("settings")}</a>
        {#if isAdmin()}
          <Button kind={enabled ? undefined : "primary"} onclick={() => (switchingTo = !enabled)}>
            {t(enabled ? "switchOff" : "switchOn")}
          </Button>
        {/if}
      {/snippet}
    </Notice>
    {#if missing.length > 0}
      <Notice tone="warning">{common("missingNodes", { nodes: missing.join(", ") })}</Notice>
    {/if}
    {#if weeks.some(({ figures }) => enabled || figures.judged_spam + figures.judged_ham > 0)}
      <Weeks {weeks} />
    {/if}
    {#if enabled || month.judged_spam + month.judged_ham > 0}<Rates {status} />{/if}
    <Model {status} />
  {/snippet}
</Loaded>
{#if switchingTo !== undefined}<SwitchDialog to={switchingTo} close={() => (switchingTo = undefined)} />{/if}
