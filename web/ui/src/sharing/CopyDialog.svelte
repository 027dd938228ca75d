<!-- Chooses the own folder to which shared mail is copied or moved. -->
<script lang="ts">
  import { onMount } from "svelte";
  import type { Id } from "../jmap/client";
  import { attempt, progress, selectedEmails } from "../mail/actions";
  import { inOrder, mailboxName } from "../mail/mailboxes.svelte";
  import { view } from "../mail/view.svelte";
  import FormDialog from "../settings/FormDialog.svelte";
  import { t } from "../text";
  import SelectField from "../ui/SelectField.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { copyHome, ownFolders } from "./copying";
  import { may } from "./rights";

  let { rows, close }: { rows?: Id[]; close: () => void } = $props();
  let folders = $state.raw<[Id, string][]>([]);
  let folder = $state("");
  let original = $state("keep");

  async function load() {
    folders = inOrder(await ownFolders())
      .filter(({ mailbox }) => !["drafts", "snoozed"].includes(mailbox.role ?? ""))
      .map(({ mailbox, depth }) => [mailbox.id, "\u2003".repeat(depth) + mailboxName(mailbox)]);
    folder = folders[0][0];
  }
  onMount(() => void attempt(load).then(() => folder || close()));

  async function copy() {
    const [to, isMove, shown, { list, scope }] = [
      folder,
      original === "remove",
      rows ?? view.targets(),
      view,
    ];
    const emails = await selectedEmails(rows);
    await copyHome(emails, to, { leaves: isMove ? scope : undefined, progress: progress(emails.length) });
    if (isMove && list === view.list) view.removeRows(new Set(shown), false);
    const values = { count: emails.length, folder: new Map(folders).get(to)!.trim() };
    showToast(t(isMove ? "sharing.moved" : "sharing.copied", values), { key: "action" });
  }
</script>

{#if folder}
  <FormDialog
    title={t("sharing.copy")}
    submit={t(original === "keep" ? "sharing.copyButton" : "sharing.moveButton")}
    save={() => attempt(copy).then(() => null)}
    {close}
  >
    <SelectField label={t("sharing.folder")} bind:value={folder} options={folders} />
    {#if may("mayRemoveItems")}
      <SelectField
        label={t("sharing.original")}
        bind:value={original}
        options={[
          ["keep", t("sharing.keep")],
          ["remove", t("sharing.remove")],
        ]}
      />
    {/if}
  </FormDialog>
{/if}
