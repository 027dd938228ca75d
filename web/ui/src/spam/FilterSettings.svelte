<!-- How far the filter's training is, and the switch for the Junk digest. -->
<script lang="ts">
  import Group from "../settings/Group.svelte";
  import { ask } from "../settings/owner.svelte";
  import Row from "../settings/Row.svelte";
  import Rows from "../settings/Rows.svelte";
  import Switch from "../settings/Switch.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { isLearning, type SpamFilter } from "./filter";
  import { t } from "./text";

  let { filter }: { filter: SpamFilter } = $props();
  const { lacking, digest } = $derived(filter);
  let chosen = $state<boolean>();
  let stored: boolean | undefined;
  /** One request at a time, so that the last click wins. */
  let saving = Promise.resolve();

  function choose(enabled: boolean) {
    chosen = enabled;
    saving = saving.then(async () => {
      const { failure } = await ask("PUT", "/spam/digest", { enabled });
      if (failure) showToast(failure, { kind: "error" });
      else stored = enabled;
      chosen = stored;
    });
  }
</script>

{#if lacking || typeof digest === "boolean"}
  <Group title={t("spam.filter")}>
    <Rows>
      {#if lacking}
        <Row
          title={t(isLearning(lacking) ? "spam.learning" : "spam.trained", { ...lacking })}
          hint={t("spam.learningHint")}
        />
      {/if}
      {#if typeof digest === "boolean"}
        <Switch
          label={t("spam.digest")}
          hint={t("spam.digestHint")}
          checked={chosen ?? digest}
          change={choose}
        />
      {/if}
    </Rows>
  </Group>
{/if}
