<!-- The samples that the model has learned, by origin. -->
<script lang="ts">
  import { AccountField, isAdmin } from "../forms";
  import {
    api,
    Button,
    Card,
    common,
    FormDialog,
    Notice,
    number,
    showToast,
    Table,
    type Schema,
  } from "../kit";
  import { originText, t } from "./text";

  let { status }: { status: Schema["SpamStatus"] } = $props();
  const counts = $derived({ spam: status.spam_samples, ham: status.ham_samples });
  const lacking = $derived({ spam: status.spam_lacking, ham: status.ham_lacking });
  const origins = $derived(status.origins.filter(({ spam, ham }) => spam + ham > 0));
  let isLearning = $state(false);
  let address = $state("");

  async function learn() {
    const learned = await api.post("/spam/accounts/{address}/learn", { path: { address: address.trim() } });
    showToast(learned ? t("learned", { spam: learned.spam, ham: learned.ham }) : common("done"));
  }
</script>

<Card title={t("model")} hint={t("modelHint")}>
  {#snippet actions()}
    {#if isAdmin()}<Button onclick={() => ([address, isLearning] = ["", true])}>
        {t("learnAccount")}
      </Button>{/if}
  {/snippet}
  <p>{status.ready ? t("ready", counts) : t("notReady", lacking)}</p>
  {#if status.distrusted.length > 0}
    <Notice tone="warning">{t("distrusted", { accounts: status.distrusted.join(", ") })}</Notice>
  {/if}
  {#if origins.length > 0}
    <Table
      label={t("origin")}
      columns={[t("origin"), { label: t("judged_spam"), end: true }, { label: t("judged_ham"), end: true }]}
      rows={origins}
    >
      {#snippet row({ origin, spam, ham })}
        <td>{originText(origin)}</td>
        <td>{number(spam)}</td>
        <td>{number(ham)}</td>
      {/snippet}
    </Table>
    <p class="muted small">{t("digest")} <span class="mono">{status.digest}</span></p>
  {/if}
</Card>
{#if isLearning}
  <FormDialog title={t("learnAccount")} submit={t("learn")} save={learn} close={() => (isLearning = false)}>
    <AccountField label={t("account")} hint={t("learnHint")} bind:value={address} required />
  </FormDialog>
{/if}
