<!-- Opens a mailbox with a temporary password. -->
<script lang="ts">
  import { DAY_SECONDS, HOUR_SECONDS, Lifetime, SecretForm } from "../../forms";
  import { api, Notice } from "../../kit";
  import { t } from "./text";

  let { address, close }: { address: string; close: () => void } = $props();
  let seconds = $state(HOUR_SECONDS);

  async function create() {
    return (
      await api.post("/accounts/{address}/access", { path: { address }, body: { valid_seconds: seconds } })
    )?.password;
  }
</script>

<SecretForm title={address} submit={t("open")} usage={t("accessUsage", { address })} {create} {close}>
  <Notice tone="warning">{t("accessHint")}</Notice>
  <Lifetime bind:seconds choices={[HOUR_SECONDS / 4, 8 * HOUR_SECONDS, 2 * DAY_SECONDS]} />
</SecretForm>
