<!-- Filters of incoming mail: rules or a hand-written script, the spam filter, and the lists of senders. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { away } from "../guidance/away.svelte";
  import { setImagesAllowed } from "../mail/images";
  import Group from "../settings/Group.svelte";
  import Loading from "../settings/Loading.svelte";
  import { reasonOf } from "../settings/objects";
  import type { List, SpamFilter } from "../spam/filter";
  import FilterSettings from "../spam/FilterSettings.svelte";
  import { t } from "../spam/text";
  import { preferences } from "../ui/preferences.svelte";
  import { readBlocked, withBlocked } from "./blocked";
  import FailureNotice from "./FailureNotice.svelte";
  import RuleList from "./RuleList.svelte";
  import ScriptEditor from "./ScriptEditor.svelte";
  import { readScript, writeScript } from "./script";
  import SenderList from "./SenderList.svelte";
  import { allowedSenders, blockedSenders, listSender, loadSenders, type Senders } from "./senders";
  import { saveScript, type StoredScript } from "./stored";

  let loading = $state.raw(loadSenders());
  let changed = $state.raw<StoredScript>();
  let changedFilter = $state.raw<SpamFilter>();
  /** Saved by the notice of a forwarding. */
  let outside = $state.raw<StoredScript>();

  onMount(() => {
    away.onSaved = (saved) => (changed = outside = saved);
    return () => (away.onSaved = undefined);
  });

  /** Returns why saving failed, or `null`. */
  function adopt(saved: StoredScript | string): string | null {
    if (typeof saved === "string") return saved;
    changed = saved;
    return null;
  }

  /** Reads both lists again after a failure too: a part of the change may have been stored. */
  async function setList(senders: Senders, sender: string, list: List | null): Promise<string | null> {
    const failure = await listSender(senders, sender, list);
    const stored = await loadSenders().catch(reasonOf);
    if (typeof stored === "string") return failure ?? stored;
    if (stored.script.state !== senders.script.state) changed = stored.script;
    changedFilter = stored.filter;
    return failure;
  }
</script>

<Loading {loading} retry={() => (loading = loadSenders())}>
  {#snippet children(loaded)}
    {const script = $derived(changed ?? loaded.script)}
    {const filter = $derived(changedFilter ?? loaded.filter)}
    {const blocked = $derived(readBlocked(script.text))}
    {const rules = $derived(readScript(withBlocked(script.text, [])))}
    {#if script.failure}<FailureNotice failure={script.failure} />{/if}
    {#if rules}
      {#key outside}
        <RuleList
          {rules}
          save={(next) => saveScript(script, withBlocked(writeScript(next), blocked)).then(adopt)}
        />
      {/key}
    {:else}
      <Group title={t("settings.filters")} hint={t("filters.scriptHint")}>
        <ScriptEditor {script} saved={adopt} />
      </Group>
    {/if}
    <FilterSettings {filter} />
    <SenderList
      title={t("filters.blockedSenders")}
      hint={t("filters.blockedHint")}
      addLabel={t("filters.block")}
      senders={blockedSenders({ script, filter })}
      takesDomains={filter.enabled}
      set={(sender, isListed) => setList({ script, filter }, sender, isListed ? "blocked" : null)}
    />
    {#if filter.enabled}
      <SenderList
        title={t("spam.allowedSenders")}
        hint={t("spam.allowedHint")}
        addLabel={t("filters.allow")}
        senders={allowedSenders({ script, filter })}
        takesDomains
        set={(sender, isListed) => setList({ script, filter }, sender, isListed ? "allowed" : null)}
      />
    {/if}
    <SenderList
      title={t("images.senders")}
      hint={t("images.sendersHint")}
      addLabel={t("spam.addSender")}
      senders={preferences.imagesFrom}
      set={setImagesAllowed}
    />
  {/snippet}
</Loading>
