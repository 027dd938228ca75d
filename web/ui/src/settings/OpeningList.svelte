<!-- When administrators got access to the user's mail. -->
<script lang="ts">
  import { loadOpenings } from "../mail/openings";
  import { mediumDate, t, visible } from "../text";
  import Group from "./Group.svelte";
  import { describe, markSeen } from "./openings";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";

  const loading = loadOpenings();
  void loading.then((openings) => openings && markSeen(openings));
</script>

<Group title={t("opening.title")} hint={t("opening.hint")}>
  <Rows>
    {#await loading}
      <Row title={t("ui.loading")} />
    {:then openings}
      {#each openings ?? [] as opening (opening.id)}
        <Row
          title={visible(describe(opening))}
          hint="{visible(opening.actor)} · {mediumDate(opening.time)}"
        />
      {:else}
        <Row title={openings ? t("opening.none") : t("settings.error.unreachable")} />
      {/each}
    {/await}
  </Rows>
</Group>
