<!-- Ends the hold of an account. There is no default for its held mail: neither choice can be taken back. -->
<script lang="ts">
  import { api, common, FormDialog, SelectField, showToast } from "../kit";
  import { t } from "./text";

  let { address, close }: { address: string; close: () => void } = $props();
  let choice = $state("");
  const discard = $derived(choice === "discard");

  async function save() {
    const released = await api.post("/spam/holds/{address}/release", {
      path: { address },
      body: { discard },
    });
    showToast(released ? t(discard ? "discarded" : "sent", { count: released.messages }) : common("done"));
  }
</script>

<FormDialog title={t("releaseTitle")} submit={t("release")} danger={discard} {save} {close}>
  <p>{t("releaseText", { address })}</p>
  <SelectField
    label={t("heldMail")}
    prompt={t("choose")}
    bind:value={choice}
    options={[
      ["send", t("send")],
      ["discard", t("discard")],
    ]}
  />
</FormDialog>
