<!-- The backup, and the ways to get mail back. -->
<script lang="ts">
  import { download, isAdmin, Property } from "../forms";
  import { api, Button, Card, go, Loaded, Notice, Page, Prose, resource, Secret } from "../kit";
  import Generations from "./Generations.svelte";
  import { latest } from "./jobs.svelte";
  import { newKey } from "./newKey.svelte";
  import RestoreDialog from "./RestoreDialog.svelte";
  import Status from "./Status.svelte";
  import TargetDialog from "./TargetDialog.svelte";
  import { t } from "./text";

  const backup = resource(() => api.get("/backup"), { everyMs: 5000 });
  const status = $derived(backup.value?.status);
  // Only the nodes know whether their directory lasts.
  const overview = resource(() => api.get("/overview"));
  const ofNodes = $derived(
    overview.value?.attention.filter(({ kind, subject }) => kind === "backup" && subject) ?? [],
  );
  const isComplete = $derived(!!status?.saved_until);
  const isRunning = $derived(!!latest.job?.running);
  let open = $state<"target" | "restore">();
  const close = () => (open = undefined);
  const edit = () => (open = "target");
</script>

<Page title={t("title")} hint={t("hint")}>
  {#if newKey.text && isAdmin()}
    <Card title={t("keyTitle")} hint={t("keyHint")}>
      <Secret text={newKey.text} />
      <div class="inline">
        <Button kind="primary" onclick={() => download("backup.key", `${newKey.text}\n`)}>
          {t("download")}
        </Button>
        <Button onclick={() => (newKey.text = undefined)}>{t("keySaved")}</Button>
      </div>
    </Card>
  {:else if newKey.text === null}
    <Notice tone="bad">{t("keyLost")}</Notice>
  {/if}
  <Loaded of={backup}>
    {#if status}
      {#each ofNodes as { detail } (detail)}<Notice tone="warning"><Prose text={detail} /></Notice>{/each}
      <Status {status} {edit} />
      <!-- Listing a target is slow, so it is not polled. -->
      {#key `${isComplete} ${isRunning}`}<Generations />{/key}
    {:else}
      <Notice tone="warning">
        {t("none")}
        {#snippet actions()}{#if isAdmin()}<Button kind="primary" onclick={edit}>
              {t("setUp")}
            </Button>{/if}{/snippet}
      </Notice>
    {/if}
  </Loaded>
  {#if isAdmin()}
    <Card title={t("recovery")}>
      <Property label={t("recent")} hint={t("recentHint")} verb={t("show")} run={() => go(["accounts"])} />
      <Property
        label={t("removed")}
        hint={t("removedHint")}
        verb={t("show")}
        run={() => go(["accounts", "removed"])}
      />
      {#if status}<Property
          label={t("older")}
          hint={t("olderHint")}
          verb={t("restore")}
          run={!isRunning && (() => (open = "restore"))}
        />{/if}
    </Card>
  {/if}
</Page>
{#if open === "target"}<TargetDialog {status} {close} />{:else if open === "restore"}<RestoreDialog
    {close}
  />{/if}
