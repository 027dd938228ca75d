<!-- Runs `doctor` on request. -->
<script lang="ts">
  import { act, api, Button, Card, Checkbox, Findings, type Schema } from "../kit";
  import { t } from "./text";

  let findings: Schema["Finding"][] | undefined = $state();
  let outside = $state(false);
  let isBusy = $state(false);

  async function check() {
    isBusy = true;
    await act(
      async () => (findings = (await api.post("/doctor", { body: { outside_checks: outside } }))?.items),
    );
    isBusy = false;
  }
</script>

<Card title={t("doctor")} hint={t("doctorHint")}>
  {#snippet actions()}<Button disabled={isBusy} onclick={check}>
      {t(isBusy ? "checking" : "check")}
    </Button>{/snippet}
  <Checkbox label={t("outside")} bind:checked={outside} />
  {#if findings}<Findings {findings} />{/if}
</Card>
