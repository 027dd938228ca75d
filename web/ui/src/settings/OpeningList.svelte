<!-- When administrators got access to the user's mail. -->
<script lang="ts">
  import { loadOpenings } from "../mail/openings";
  import { mediumDate, t, visible } from "../text";
  import { openingTexts } from "../text/openings";
  import Group from "./Group.svelte";
  import { describe, markSeen } from "./openings";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";

  const texts = $derived(openingTexts());
  const loading = loadOpenings();
  void loading.then((openings) => openings && markSeen(openings));
</script>

<Group title={texts.title} hint={texts.hint}>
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
        <Row title={openings ? texts.none : t("settings.error.unreachable")} />
      {/each}
    {/await}
  </Rows>
</Group>
