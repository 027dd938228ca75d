<!-- Asks before a label is removed from all messages. -->
<script lang="ts">
  import { JmapError } from "../jmap/client";
  import { go } from "../mail/route.svelte";
  import FormDialog from "../settings/FormDialog.svelte";
  import { reason } from "../settings/objects";
  import { t } from "../text";
  import type { Label } from "./labels.svelte";
  import { isShown, searchFor } from "./links";
  import { deleteLabel } from "./manage";

  let { label, close }: { label: Label; close: () => void } = $props();

  function remove() {
    if (isShown(searchFor(label))) go({ kind: "folder", folder: "inbox" }, true);
    return deleteLabel(label).then(
      () => null,
      (error) => reason(error instanceof JmapError ? error.type : "other"),
    );
  }
</script>

<FormDialog
  title={t("label.delete", { name: label.name })}
  {close}
  save={remove}
  submit={t("settings.delete")}
>
  <p>{t("label.deleteText")}</p>
</FormDialog>
