<!-- Chooses when a message is sent: a proposal or any time that the server accepts. -->
<script lang="ts">
  import { jmap } from "../jmap/client";
  import { t } from "../text";
  import TimeDialog from "../ui/TimeDialog.svelte";
  import { sendingTimes } from "../ui/times";

  interface Props {
    close: () => void;
    choose: (date: Date) => void;
  }
  let { close, choose }: Props = $props();
  const MINUTE_MS = 60_000;
  const now = new Date();
  const capabilities = jmap.session.accounts[jmap.ownAccount]?.accountCapabilities;
  const submission = capabilities?.["urn:ietf:params:jmap:submission"] as
    { maxDelayedSend?: number } | undefined;
  const last = new Date(now.getTime() + (submission?.maxDelayedSend ?? 0) * 1000 - MINUTE_MS);
</script>

<TimeDialog
  title={t("compose.sendLater")}
  submit={t("compose.schedule")}
  times={sendingTimes(now)}
  {last}
  {close}
  {choose}
/>
