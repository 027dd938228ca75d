<!-- Chooses when a sent message comes to the inbox if nobody has answered it. -->
<script lang="ts">
  import type { Id } from "../jmap/types";
  import { attempt } from "../mail/actions";
  import { scheduledOf } from "../mail/scheduled.svelte";
  import { syncNow } from "../mail/sync.svelte";
  import { t } from "../text";
  import TimeDialog from "../ui/TimeDialog.svelte";
  import { snoozeTimes } from "../ui/times";
  import { setReminder } from "./reminders";

  let { id, close }: { id: Id; close: () => void } = $props();
  const leaves = $derived(new Date(scheduledOf(id)?.sendAt ?? 0));
  const times = $derived(snoozeTimes(new Date()).filter(({ date }) => date > leaves));
  const choose = (date: Date) => void attempt(() => setReminder(id, date).then(syncNow));
</script>

<TimeDialog title={t("remind.title")} submit={t("remind.set")} {times} {close} {choose} />
