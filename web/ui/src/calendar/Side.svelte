<!-- What the sidebar shows beside the calendar. -->
<script lang="ts">
  import Mail from "@lucide/svelte/icons/mail";
  import Plus from "@lucide/svelte/icons/plus";
  import Button from "../ui/Button.svelte";
  import { preferences, setPreferences } from "../ui/preferences.svelte";
  import SelectField from "../ui/SelectField.svelte";
  import NavLink from "../views/NavLink.svelte";
  import { newEvent } from "./actions";
  import { zoneOptions } from "./format";
  import CalendarList from "./manage/CalendarList.svelte";
  import MiniMonth from "./MiniMonth.svelte";
  import { t } from "./text";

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
  <SelectField
    label={t("calendar.displayZone")}
    bind:value={() => zone, (calendarZone) => void setPreferences({ calendarZone })}
    options={[["", t("calendar.deviceZone")], ...zoneOptions(zone)]}
  />
</div>
<NavLink href="#/mail/inbox" name={t("calendar.mail")} isCurrent={false}>
  {#snippet icon()}<Mail size={18} />{/snippet}
</NavLink>

<style>
  .new {
    display: grid;
    margin-block-end: var(--space-3);
  }
  .new :global(button) {
    min-height: 42px;
    border-radius: var(--radius-round);
    font-weight: 600;
  }
  .zone {
    margin-block: var(--space-3) var(--space-4);
    padding-block-end: var(--space-4);
    border-block-end: 1px solid var(--line);
    font-size: var(--text-s);
  }
  .zone :global(label) {
    padding-inline: var(--space-3);
  }
  .zone :global(div select) {
    min-height: var(--control);
    border-color: var(--line);
  }
</style>
