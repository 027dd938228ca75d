<!-- Name, address, role and storage of an account. -->
<script lang="ts">
  import {
    binarySize,
    canManage,
    chosenRole,
    isAdmin,
    messageCount,
    Property,
    QuotaDialog,
    quotaText,
    RoleFields,
    roleName,
    showWarnings,
    type RoleChoice,
  } from "../../forms";
  import Effects from "../../inventory/Effects.svelte";
  import {
    act,
    api,
    Card,
    FormDialog,
    mediumDate,
    Progress,
    resource,
    session,
    TextField,
    type Schema,
  } from "../../kit";
  import AccountLink from "../../sources/AccountLink.svelte";
  import LastLogin from "../LastLogin.svelte";
  import Closing from "./Closing.svelte";
  import RenameDialog from "./RenameDialog.svelte";
  import { t } from "./text";

  let { account }: { account: Schema["AccountDetails"] } = $props();
  const address = $derived(account.address);
  const path = $derived({ address });
  const isOwn = $derived(address === session.name);
  const quota = resource(() => api.get("/quotas/{of}", { path: { of: address } }));
  const usage = $derived(
    quota.value &&
      t("usage", {
        size: binarySize(quota.value.used_bytes ?? 0),
        messages: messageCount(quota.value.used_messages ?? 0),
      }),
  );
  let open = $state<"name" | "address" | "role" | "quota">();
  let text = $state("");
  let role = $state<RoleChoice>("user");
  const close = () => (open = undefined);
  const editor = (what: typeof open, value = "") =>
    canManage(account) && (() => ([open, text, role] = [what, value, account.role?.name ?? "user"]));

  const saveName = () =>
    api.put("/accounts/{address}/name", { path, body: { name: text.trim() } }).then(showWarnings);
  function saveRole() {
    const body = { role: role === "user" ? null : chosenRole(role, text) };
    return api.post("/accounts/{address}/role", { path, body }).then(showWarnings);
  }
  const toggleShared = () =>
    act(() => api.put("/accounts/{address}/shared", { path, body: { shared: !account.shared } }));
</script>

<Card>
  <Property label={t("name")} run={editor("name", account.name)}>{account.name || t("noName")}</Property>
  <Property label={t("address")} verb={t("rename")} run={!account.password_source && editor("address")}>
    {address}
  </Property>
  <AccountLink {account} />
  <Property
    label={t("role")}
    hint={account.role?.domains?.join(", ")}
    run={isAdmin() && !isOwn && editor("role", account.role?.domains?.join("\n"))}
  >
    {roleName(account.role)}
  </Property>
  <Property
    label={t("storage")}
    hint={quota.value && t("quota", { quota: quotaText(quota.value) })}
    run={quota.value && editor("quota")}
  >
    {usage ?? quota.error?.message}
    {#if quota.value?.bytes}<div>
        <Progress label={t("storage")} value={quota.value.used_bytes ?? 0} max={quota.value.bytes} />
      </div>{/if}
  </Property>
  <Property
    label={t("shared")}
    hint={t("sharedHint")}
    verb={t(account.shared ? "turnOff" : "turnOn")}
    run={canManage(account) && toggleShared}
  >
    {t(account.shared ? "on" : "off")}
  </Property>
  <Property label={t("lastLogin")}><LastLogin day={account.last_login} /></Property>
  <Property label={t("created")}>{mediumDate(account.created)}</Property>
</Card>
{#if canManage(account) && !isOwn}<Closing {account} {usage} />{/if}
{#if open === "name"}
  <FormDialog title={address} {close} save={saveName}>
    <TextField label={t("name")} bind:value={text} autocomplete="off" />
  </FormDialog>
{:else if open === "address"}
  <RenameDialog {address} {close} />
{:else if open === "role"}
  <FormDialog title={address} {close} save={saveRole}>
    <RoleFields
      bind:name={role}
      bind:domains={text}
      choices={["user", "read-only", "help-desk", "domain-admin", "admin"]}
    />
    {#if account.role && role !== "admin"}<Effects name={address} change="demote" />{/if}
  </FormDialog>
{:else if open === "quota" && quota.value}
  <QuotaDialog quota={quota.value} {close} />
{/if}

<style>
  div {
    max-width: 22rem;
    margin-block: var(--space-1);
  }
</style>
