<!-- Offers a second factor, with the webmail's dialog. -->
<script lang="ts">
  import SecondFactorDialog from "../../settings/SecondFactorDialog.svelte";
  import { Button, Notice, openSession, session } from "../kit";
  import Step from "./Step.svelte";
  import { t } from "./text";

  let isOpen = $state(false);

  function close() {
    isOpen = false;
    void openSession();
  }
</script>

<Step name="security" isSkipping={!session.hasSecondFactor}>
  {#if session.hasSecondFactor}
    <Notice tone="good">{t("factorOn")}</Notice>
  {:else}
    <div><Button kind="primary" onclick={() => (isOpen = true)}>{t("factorAdd")}</Button></div>
  {/if}
  <p class="muted small">{t("factorPrograms")}</p>
</Step>
{#if isOpen}<SecondFactorDialog {close} />{/if}
