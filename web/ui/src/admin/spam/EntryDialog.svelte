<!-- Allows or blocks a sender. -->
<script lang="ts">
  import { AccountField, isAdmin, VERBATIM } from "../forms";
  import { api, bareAddress, common, FormDialog, SelectField, session, TextField, type Schema } from "../kit";
  import { ownerOf } from "./owner";
  import { t } from "./text";

  let { close }: { close: () => void } = $props();
  let sender = $state("");
  let list = $state<Schema["SpamList"]>("block");
  let owner = $state(session.role.domains[0] ?? "");

  const save = () =>
    api.put("/spam/lists/{sender}", {
      path: { sender: bareAddress(sender) },
      body: { list, ...ownerOf(owner) },
    });
</script>

<FormDialog title={t("addSender")} submit={common("add")} {save} {close}>
  <TextField label={t("sender")} hint={t("senderHint")} bind:value={sender} required {...VERBATIM} />
  <SelectField
    label={t("list")}
    bind:value={list}
    options={[
      ["block", t("block")],
      ["allow", t("allow")],
    ]}
  />
  <AccountField
    label={t("owner")}
    hint={t("ownerHint")}
    placeholder={isAdmin() ? t("allAccounts") : ""}
    bind:value={owner}
    required={!isAdmin()}
  />
</FormDialog>
