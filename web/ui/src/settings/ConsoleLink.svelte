<!-- A link to the console, for accounts with a role. Its text is here because the catalogue is part of the first load. -->
<script lang="ts">
  import { language } from "../text";

  const LABELS = { en: "Administration", de: "Verwaltung" };
  let hasRole = $state(false);
  fetch("/api/v1/me").then(
    ({ ok }) => (hasRole = ok),
    () => undefined,
  );
</script>

{#if hasRole}<a href="/admin">{LABELS[language()]}</a>{/if}

<style>
  a {
    margin-inline: auto var(--space-2);
    font-weight: 500;
  }
</style>
