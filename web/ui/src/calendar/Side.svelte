<!-- What the sidebar shows beside the calendar. -->
<script lang="ts">
  import Plus from "@lucide/svelte/icons/plus";
  import Button from "../ui/Button.svelte";
  import { preferences, setPreferences } from "../ui/preferences.svelte";
  import { newEvent } from "./actions";
  import CalendarList from "./manage/CalendarList.svelte";
  import MiniMonth from "./MiniMonth.svelte";
  import { t } from "./text";
  import ZoneField from "./ZoneField.svelte";

  let { close }: { close: () => void } = $props();
  const zone = $derived(preferences.calendarZone ?? "");

  function create() {
    close();
    newEvent();
  }
</script>

<div class="new">
  <Button kind="primary" onclick={create}><Plus size={18} />{t("calendar.new")}</Button>
</div>
<MiniMonth />
<CalendarList />
<div class="zone">
  <ZoneField
    label={t("calendar.displayZone")}
    bind:value={() => zone, (calendarZone) => void setPreferences({ calendarZone })}
    none={t("calendar.deviceZone")}
    opensUpward
  />
</div>

<style>
  .new {
    display: grid;
    margin-block-end: var(--space-3);
  }
  .new :global(button) {
    min-height: 42px;
    font-weight: 600;
  }
  .zone {
    margin-block: var(--space-3) var(--space-4);
    font-size: var(--text-s);
  }
  .zone :global(label) {
    padding-inline: var(--space-3);
  }
  .zone :global(div input) {
    border-color: var(--line);
  }
</style>
