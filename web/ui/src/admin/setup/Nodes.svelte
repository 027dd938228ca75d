<!-- The command for the next node, and the end of setup. -->
<script lang="ts">
  import { api, href, JoinCommand, Loaded, Notice, resource } from "../kit";
  import Step from "./Step.svelte";
  import { POLL_MS } from "./steps";
  import { t } from "./text";

  const nodes = resource(() => api.get("/nodes"), { everyMs: POLL_MS });
</script>

<Step name="nodes" save={() => api.post("/setup/finish")}>
  <Loaded of={nodes}>
    {#snippet children({ items })}
      {const count = $derived(items.length)}
      <Notice tone={count === 2 ? "warning" : "info"}>
        {t("members", { count, names: items.map(({ name }) => name).join(", ") })}
        {#if count === 2}{t("twoNodes")}{/if}
      </Notice>
      {#if count > 1}<p><a href={href(["setup", "dns"])}>{t("moreRecords")}</a></p>{/if}
      <!-- A token admits one node. -->
      {#key count}<JoinCommand />{/key}
      <p class="muted small">{t("joinHostname")}</p>
    {/snippet}
  </Loaded>
</Step>
