<!-- The day of an account's last login. The node records no time. -->
<script lang="ts">
  import { locale } from "../../text";
  import { t } from "./text";

  let { day }: { day?: string | null } = $props();
</script>

{#if day}
  <time datetime={day}>
    {new Date(day).toLocaleDateString(locale(), { dateStyle: "medium", timeZone: "UTC" })}
  </time>
{:else}{t("noLogin")}{/if}
