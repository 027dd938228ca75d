<!-- The sidebar's entry for messages that are sent later, while there are any. -->
<script lang="ts">
  import CalendarClock from "@lucide/svelte/icons/calendar-clock";
  import { formatRoute, route } from "../mail/route.svelte";
  import { waiting } from "../mail/scheduled.svelte";
  import { t } from "../text";
  import NavLink from "./NavLink.svelte";

  const count = $derived(waiting()?.length ?? 0);
  const isCurrent = $derived(route().kind === "scheduled");
</script>

{#if count > 0 || isCurrent}
  <li>
    <NavLink href={formatRoute({ kind: "scheduled" })} name={t("scheduled.folder")} {isCurrent}>
      {#snippet icon()}<CalendarClock size={18} />{/snippet}
      {#if count > 0}<span>{count.toLocaleString()}</span>{/if}
    </NavLink>
  </li>
{/if}

<style>
  span {
    font-size: var(--text-s);
    font-weight: 600;
  }
</style>
