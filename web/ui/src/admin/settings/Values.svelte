<!-- The settings by section, each with its value and where that comes from. -->
<script lang="ts">
  import { fold } from "../../text/foreign";
  import { isAdmin, Property } from "../forms";
  import {
    api,
    Badge,
    Card,
    Checkbox,
    Empty,
    Loaded,
    resource,
    route,
    SearchBox,
    setQuery,
    type Schema,
  } from "../kit";
  import { describe } from "./descriptions";
  import { overrideText, valueText } from "./display";
  import LoginDialog from "./LoginDialog.svelte";
  import { t } from "./text";
  import ValueDialog from "./ValueDialog.svelte";

  type Setting = Schema["SettingItem"];

  const settings = resource(() => api.get("/settings"));
  const q = $derived(route.query.q ?? "");
  let isOnlySet = $state(false);
  let edited = $state.raw<Setting>();
  const shown = $derived(settings.value?.items.filter(matches) ?? []);
  const sections = $derived([...new Set(shown.map((setting) => describe(setting).section))]);

  function matches(setting: Setting) {
    if (isOnlySet && setting.source === "default" && setting.overrides.length === 0) return false;
    const text = fold([setting.name, ...Object.values(describe(setting)), ...setting.value].join(" "));
    return fold(q)
      .split(" ")
      .every((word) => text.includes(word));
  }
</script>

<div class="inline">
  <SearchBox label={t("search")} value={q} search={(q) => setQuery({ q })} />
  <Checkbox label={t("onlyChanged")} bind:checked={isOnlySet} />
</div>
<Loaded of={settings}>
  {#each sections as section (section)}
    <Card title={section}>
      {#each shown.filter((setting) => describe(setting).section === section) as setting (setting.name)}
        {const { title, help } = $derived(describe(setting))}
        {const { name, value, source, cluster, overrides } = $derived(setting)}
        <Property label={title} key={name} hint={help} run={isAdmin() && (() => (edited = setting))}>
          <div class="inline">
            {valueText(value)}
            {#if source !== "default"}<Badge tone={source === "cluster" ? "info" : "warning"}>
                {t(source)}
              </Badge>
            {:else if value.length > 0}<Badge tone="plain">{t(source)}</Badge>{/if}
          </div>
          {#if source !== "cluster" && cluster.length > 0}<p class="small">
              {t("cluster")}: {valueText(cluster)}
            </p>{/if}
          {#each overrides as override (override.node)}<p class="small">{overrideText(override)}</p>{/each}
        </Property>
      {/each}
    </Card>
  {:else}
    <Card><Empty text={t("noMatch")} /></Card>
  {/each}
</Loaded>
{#if edited}
  {const Editor = $derived(["relay-login", "route-login"].includes(edited.name) ? LoginDialog : ValueDialog)}
  <Editor setting={edited} close={() => (edited = undefined)} />
{/if}
