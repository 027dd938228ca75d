<!-- Explains the verdict on a message file. -->
<script lang="ts">
  import { visible } from "../../text";
  import { AccountField, FileButton, isAdmin } from "../forms";
  import { act, api, Card, Notice, number, Table, type Schema } from "../kit";
  import { reasonText, t } from "./text";

  /** The node's limit. The filter reads only the start of a larger message anyway. */
  const MESSAGE_BYTES_MAX = 2 * 1024 * 1024;
  let account = $state("");
  let isBusy = $state(false);
  let result = $state.raw<Schema["SpamVerdict"] & { name: string }>();

  async function test(file: File) {
    [result, isBusy] = [undefined, true];
    await act(async () => {
      const body = file.slice(0, MESSAGE_BYTES_MAX);
      const verdict = await api.post("/spam/test", { query: { account: account.trim() }, body });
      if (verdict) result = { ...verdict, name: visible(file.name) };
    });
    isBusy = false;
  }

  function explain({ name, points }: Schema["SpamReason"]): string {
    if (name.startsWith("uribl:")) return reasonText("uribl");
    if (name.includes(".")) return reasonText(points < 0 ? "dnswl" : "dnsbl");
    return reasonText(name === "model" && points < 0 ? "model-ham" : name);
  }
</script>

<Card title={t("testTitle")} hint={t("testHint")}>
  <div class="field">
    <AccountField
      label={t(isAdmin() ? "optionalRecipient" : "recipient")}
      hint={t("recipientHint")}
      bind:value={account}
    />
  </div>
  <div><FileButton label={t("chooseFile")} disabled={isBusy || !(isAdmin() || account)} choose={test} /></div>
  {#if result}
    {const { spam, name, score, threshold, reasons } = $derived(result)}
    <Notice tone={spam ? "warning" : "good"}>
      {t(spam ? "isSpam" : "isHam", { name, score, threshold })}
    </Notice>
    <Table
      label={t("reason")}
      columns={[t("reason"), t("fieldName"), { label: t("points"), end: true }]}
      rows={reasons}
      empty={t("noReasons")}
    >
      {#snippet row(reason)}
        <td>{explain(reason)}</td>
        <td><span class="mono">{reason.name}</span></td>
        <td>{number(reason.points)}</td>
      {/snippet}
    </Table>
  {/if}
</Card>

<style>
  .field {
    max-width: 480px;
  }
</style>
