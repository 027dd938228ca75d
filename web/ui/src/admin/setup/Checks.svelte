<!-- The findings of `doctor`. -->
<script lang="ts">
  import { api, Button, Findings, Loaded, resource } from "../kit";
  import Step from "./Step.svelte";
  import { t } from "./text";

  const findings = resource(async () => (await api.post("/doctor"))?.items ?? [], { afterChanges: false });
</script>

<Step name="checks">
  <Loaded of={findings}>
    {#snippet children(value)}
      <Findings findings={value} />
      <div>
        <Button onclick={findings.reload}>{t(findings.isLoading ? "checking" : "checkAgain")}</Button>
      </div>
    {/snippet}
  </Loaded>
</Step>
