<!-- A link to the console, for accounts with a role. -->
<script lang="ts">
  import { t } from "../text";

  let hasRole = $state(false);
  fetch("/api/v1/me").then(
    ({ ok }) => (hasRole = ok),
    () => undefined,
  );
</script>

{#if hasRole}<a href="/admin">{t("settings.console")}</a>{/if}

<style>
  a {
    margin-inline: auto var(--space-2);
    font-weight: 500;
  }
</style>
