<!-- Creates or revokes a password link. -->
<script lang="ts">
  import { DAY_SECONDS, HOUR_SECONDS, Lifetime, SecretForm } from "../../forms";
  import { api, Checkbox, common, mediumDate, showToast } from "../../kit";
  import { t as accounts } from "../text";
  import { t } from "./text";

  let { address, close }: { address: string; close: () => void } = $props();
  let seconds = $state(DAY_SECONDS);
  let revokes = $state(false);
  let usage = $state("");

  async function create() {
    const path = { address };
    if (revokes) {
      await api.delete("/accounts/{address}/password-link", { path });
      showToast(common("done"));
      return false;
    }
    const link = await api.post("/accounts/{address}/password-link", {
      path,
      body: { valid_seconds: seconds },
    });
    if (link) usage = accounts("linkOf", { address, time: mediumDate(link.expires) });
    return link?.url;
  }
</script>

<SecretForm title={t("link")} submit={t(revokes ? "revoke" : "create")} {usage} {create} {close}>
  {#if !revokes}<Lifetime bind:seconds choices={[HOUR_SECONDS, 3 * DAY_SECONDS, 7 * DAY_SECONDS]} />{/if}
  <Checkbox label={t("revokeLink")} bind:checked={revokes} />
</SecretForm>
