<!-- Asks before a folder and its messages are deleted. -->
<script lang="ts">
  import type { Mailbox } from "../jmap/client";
  import { mailboxes } from "../mail/mailboxes.svelte";
  import { go, route } from "../mail/route.svelte";
  import { view } from "../mail/view.svelte";
  import { t } from "../text";
  import FormDialog from "./FormDialog.svelte";
  import { change } from "./objects";

  interface Props {
    mailbox: Mailbox;
    close: () => void;
  }
  let { mailbox, close }: Props = $props();

  async function remove() {
    const isOpen = route().kind === "folder" && view.mailboxId === mailbox.id;
    const failure = await change("Mailbox/set", { destroy: mailbox.id }, { onDestroyRemoveEmails: true });
    if (failure === null && isOpen) go({ kind: "folder", folder: "inbox" }, true);
    if (failure === null) await mailboxes.refresh();
    return failure;
  }
</script>

<FormDialog
  title={t("settings.deleteFolder", { name: mailbox.name })}
  {close}
  save={remove}
  submit={t("settings.delete")}
>
  <p>
    {mailbox.totalEmails > 0
      ? t("settings.deleteFolderText", { count: mailbox.totalEmails })
      : t("settings.deleteEmptyFolder")}
  </p>
</FormDialog>
