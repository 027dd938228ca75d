<!-- Filters of incoming mail: rules or a hand-written script, blocked senders, and senders whose images are shown. -->
<script lang="ts">
  import { setImagesAllowed } from "../mail/images";
  import Group from "../settings/Group.svelte";
  import Loading from "../settings/Loading.svelte";
  import { t } from "../text";
  import { preferences } from "../ui/preferences.svelte";
  import { readBlocked, withBlocked } from "./blocked";
  import FailureNotice from "./FailureNotice.svelte";
  import RuleList from "./RuleList.svelte";
  import ScriptEditor from "./ScriptEditor.svelte";
  import { readScript, writeScript } from "./script";
  import SenderList from "./SenderList.svelte";
  import { loadScript, saveBlocked, saveScript, type StoredScript } from "./stored";

  let loading = $state.raw(loadScript());
  let changed = $state.raw<StoredScript>();

  /** Returns why saving failed, or `null`. */
  function adopt(saved: StoredScript | string): string | null {
    if (typeof saved === "string") return saved;
    changed = saved;
    return null;
  }
</script>

<Loading {loading} retry={() => (loading = loadScript())}>
  {#snippet children(loaded)}
    {@const script = changed ?? loaded}
    {@const blocked = readBlocked(script.text)}
    {@const rules = readScript(withBlocked(script.text, []))}
    {#if script.failure}<FailureNotice failure={script.failure} />{/if}
    {#if rules}
      <RuleList
        {rules}
        save={(next) => saveScript(script, withBlocked(writeScript(next), blocked)).then(adopt)}
      />
    {:else}
      <Group title={t("settings.filters")} hint={t("filters.scriptHint")}>
        <ScriptEditor {script} saved={adopt} />
      </Group>
    {/if}
    <SenderList
      title={t("filters.blockedSenders")}
      hint={t("filters.blockedHint")}
      addLabel={t("filters.block")}
      senders={blocked}
      set={(address, isBlocked) => saveBlocked(script, address, isBlocked).then(adopt)}
    />
    <SenderList
      title={t("images.senders")}
      hint={t("images.sendersHint")}
      addLabel={t("images.allow")}
      senders={preferences.imagesFrom}
      set={setImagesAllowed}
    />
  {/snippet}
</Loading>
