<!-- Switches the filter on or off, after naming what that changes. -->
<script lang="ts">
  import { api, resource } from "../kit";
  import ChangeDialog from "../settings/ChangeDialog.svelte";
  import { t } from "./text";

  let { to, close }: { to: boolean; close: () => void } = $props();
  const settings = resource(() => api.get("/settings"));
  const overrides = $derived(settings.value?.items.find(({ name }) => name === "spam-filter")?.overrides);
  const submit = $derived(t(to ? "switchOn" : "switchOff"));
</script>

<ChangeDialog title={t("filter")} {submit} values={{ "spam-filter": [String(to)] }} {overrides} {close}>
  <p>{t(to ? "switchOnText" : "switchOffText")}</p>
  {#if to}<p>{t("switchOnDefaults")}</p>{/if}
</ChangeDialog>
