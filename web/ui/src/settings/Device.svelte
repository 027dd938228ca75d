<!-- Settings that apply to this browser only. -->
<script lang="ts">
  import { t } from "../compose/senderText";
  import { CONVERSATIONS_MAX, isCopying, setCopying } from "../offline/copying";
  import { copySoon } from "../offline/upkeep";
  import { disablePush, enablePush, isPushOn } from "../push/page";
  import Button from "../ui/Button.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { MAILTO_HASH } from "../views/onDemand";
  import Group from "./Group.svelte";
  import Row from "./Row.svelte";
  import Rows from "./Rows.svelte";
  import Switch from "./Switch.svelte";

  let hasPush = $state(false);
  let isWaiting = $state(false);
  let hasWorker = $state(false);
  void isPushOn().then((isOn) => (hasPush = isOn));
  void navigator.serviceWorker?.ready.then(() => (hasWorker = true));

  async function setPush(isWanted: boolean) {
    hasPush = isWaiting = isWanted;
    if (!isWanted) return disablePush();
    const failure = await enablePush();
    // The user may have given up meanwhile.
    if (failure && hasPush) showToast(failure, { kind: "error", seconds: 0 });
    [hasPush, isWaiting] = [await isPushOn(), false];
  }

  /** The browser asks the user, and does not tell the answer. */
  function handleMailto() {
    navigator.registerProtocolHandler("mailto", `${location.origin}/${MAILTO_HASH}%s`);
    showToast(t("sender.mailtoAsked"));
  }
</script>

<Group title={t("device.title")}>
  <Rows>
    <Switch
      label={t("push.label")}
      hint={t(isWaiting ? "push.waiting" : "push.hint")}
      checked={hasPush}
      change={setPush}
    />
    {#if hasWorker}
      <Switch
        label={t("device.offline")}
        hint={t("device.offlineHint", { count: CONVERSATIONS_MAX })}
        checked={isCopying()}
        change={(isWanted) => setCopying(isWanted).catch(copySoon)}
      />
    {/if}
    {#if "registerProtocolHandler" in navigator}
      <Row title={t("sender.mailto")} hint={t("sender.mailtoHint")}>
        <Button onclick={handleMailto}>{t("sender.mailtoUse")}</Button>
      </Row>
    {/if}
  </Rows>
</Group>
