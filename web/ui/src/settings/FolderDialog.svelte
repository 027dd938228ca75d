<!-- Name and place of a new or an existing folder. -->
<script lang="ts">
  import type { Mailbox } from "../jmap/client";
  import { saveFolder } from "../mail/folders";
  import { mailboxes, mailboxName } from "../mail/mailboxes.svelte";
  import { t } from "../text";
  import SelectField from "../ui/SelectField.svelte";
  import TextField from "../ui/TextField.svelte";
  import FormDialog from "./FormDialog.svelte";

  interface Props {
    mailbox: Mailbox | null;
    /** Where a new folder is proposed. */
    parentId?: string;
    close: () => void;
  }
  let { mailbox, parentId = "", close }: Props = $props();
  // svelte-ignore state_referenced_locally (the form changes its own copy)
  let [name, parent] = $state([mailbox?.name ?? "", mailbox?.parentId ?? parentId]);

  /** A folder cannot be moved into itself or what is below it. */
  const parents = $derived(
    mailboxes.rows
      .filter((row) => !mailboxes.lineage(row.mailbox.id).some(({ id }) => id === mailbox?.id))
      .map((row): [string, string] => [
        row.mailbox.id,
        "\u2003".repeat(row.depth) + mailboxName(row.mailbox),
      ]),
  );

  const save = () => saveFolder(mailbox?.id, name.trim(), parent || null);
</script>

<FormDialog title={t(mailbox ? "settings.folder" : "settings.newFolder")} {close} {save}>
  <TextField
    label={t("settings.name")}
    bind:value={name}
    required
    maxlength={200}
    autocomplete="off"
    autofocus
  />
  <SelectField
    label={t("settings.parent")}
    bind:value={parent}
    options={[["", t("settings.noParent")], ...parents]}
  />
</FormDialog>
