<!-- One source with its state and actions. -->
<script lang="ts">
  import { isAdmin, Property } from "../forms";
  import {
    act,
    api,
    Badge,
    Button,
    Card,
    Code,
    common,
    confirmDanger,
    Notice,
    Prose,
    Time,
    type Schema,
  } from "../kit";
  import { kindOf, optionsOf } from "./fields";
  import Lines from "./Lines.svelte";
  import Report from "./Report.svelte";
  import { synchronise } from "./sync";
  import { label, t } from "./text";

  const TONES = { never: "plain", ok: "good", unavailable: "bad", stopped: "warning" } as const;

  let { item, edit, reload }: { item: Schema["SourceItem"]; edit: () => void; reload: () => unknown } =
    $props();
  const { source, sync, redirect_uri } = $derived(item);
  const name = $derived(source.name);
  const { urls, issuer } = $derived(optionsOf(source));
  let report = $state.raw<Schema["SyncReport"]>();
  let isRunning = $state(false);

  async function run(request: Schema["SyncRequest"]) {
    [report, isRunning] = [undefined, true];
    try {
      report = await synchronise(name, request);
    } finally {
      isRunning = false;
      reload();
    }
  }
  const force = () =>
    confirmDanger({ title: name, text: t("forceText"), submit: t("force"), run: () => run({ force: true }) });
  const remove = () =>
    confirmDanger({
      title: t("remove"),
      text: t("removeText", { name }),
      submit: common("remove"),
      run: () => api.delete("/auth/sources/{name}", { path: { name } }),
    });
</script>

{#snippet button(text: string, onclick: () => unknown, kind: "plain" | "danger" = "plain")}
  <Button {kind} {onclick} disabled={isRunning} aria-label="{text}: {name}">{text}</Button>
{/snippet}

<Card title={name} hint={t(kindOf(source))}>
  {#snippet actions()}
    {#if isAdmin()}
      {#if sync}
        {@render button(t("dryRun"), () => act(() => run({ dry_run: true })))}
        {@render button(t("syncNow"), () => act(() => run({})))}
      {/if}
      {@render button(common("edit"), edit)}
      {@render button(common("remove"), remove, "danger")}
    {/if}
  {/snippet}
  <Property label={label("domains")}>{source.domains.join(", ")}</Property>
  {#if Array.isArray(urls)}<Property label={label("urls")}>{urls.join(", ")}</Property>{/if}
  {#if issuer}<Property label={label("issuer")}>{issuer}</Property>{/if}
  {#if redirect_uri}
    <Property label={t("redirect")} hint={t("redirectHint")}>
      <Code text={location.origin + new URL(redirect_uri).pathname} />
    </Property>
  {/if}
  {#if sync}
    <Property
      label={t("sync")}
      hint={["never", "unavailable"].includes(sync.state) ? t("deferred") : undefined}
    >
      <div class="inline">
        <Badge tone={TONES[sync.state]}>{t(`state.${sync.state}`)}</Badge>
        {#if sync.domains.length > 0}<span>{t("users", { count: sync.users })}</span>{/if}
        {#if sync.changed_at}<span class="muted">{t("lastChange")} <Time at={sync.changed_at} /></span>{/if}
      </div>
    </Property>
    {#if sync.error && !report?.stopped}<Notice tone={TONES[sync.state]}>
        <Prose text={sync.error} />
      </Notice>{/if}
    {#if isRunning}<Notice>{t("running")}</Notice>{/if}
    {#if report}<Report {report} {force} />{/if}
    <Lines summary={t("warnings")} lines={(report ?? sync).warnings} />
  {/if}
</Card>
