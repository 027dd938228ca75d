<!-- Sees a leaver out, after a preview of the same request. It can be repeated, and then does what is left. -->
<script lang="ts">
  import { untrack } from "svelte";
  import EffectList from "../../effects/EffectList.svelte";
  import { AccountField, Bullets, Warnings } from "../../forms";
  import {
    api,
    bareAddress,
    Button,
    Checkbox,
    common,
    Dialog,
    FormDialog,
    Notice,
    TextArea,
    type Schema,
  } from "../../kit";
  import { t } from "./text";

  type Report = Schema["LeaveReport"];

  let { account, close }: { account: Schema["AccountDetails"]; close: () => void } = $props();
  const { address, enabled } = untrack(() => account);
  const title = t("leaveTitle", { address });
  let handTo = $state("");
  let takeFrom = $state("");
  let reply = $state("");
  let keepsForwarding = $state(false);
  let cancelsMeetings = $state(false);
  const request = $derived({
    hand_to: bareAddress(handTo) || undefined,
    take_from: bareAddress(takeFrom) || undefined,
    reply: reply.trim() || undefined,
    keep_forwarding: keepsForwarding || undefined,
    cancel_meetings: cancelsMeetings,
  });
  let preview = $state.raw<{ body: object; report: Report | null }>();
  const plan = $derived(preview?.body === request ? preview.report : null);
  let result = $state.raw<Report>();

  async function save() {
    const [path, body, planned] = [{ address }, request, plan];
    const report = await api.post("/accounts/{address}/leave", {
      path,
      body: { ...body, dry_run: !planned },
    });
    if (planned) result = report ?? planned;
    else preview = { body, report };
  }
</script>

{#snippet outcome(report: Report, isDone: boolean)}
  {const { steps, warnings } = $derived(report)}
  {#if steps.length > 0}
    <Bullets title={t(isDone ? "stepsDone" : "stepsPlanned")} lines={steps.map(({ text }) => text)} />
  {:else}<Notice>{t("nothingLeft")}</Notice>{/if}
  <EffectList {report} {isDone} />
  <Warnings {warnings} />
{/snippet}

{#if result}
  <Dialog {title} {close} width="560px">
    <div class="stack">
      <Notice tone="good">{t("hasLeft", { address })}</Notice>
      {@render outcome(result, true)}
    </div>
    {#snippet actions()}<Button kind="primary" onclick={close}>{common("done")}</Button>{/snippet}
  </Dialog>
{:else}
  <FormDialog
    {title}
    submit={t(plan ? "carryOut" : "preview")}
    danger={!!plan}
    width="560px"
    {close}
    {save}
    stays
  >
    <p>{t("leaveText")}</p>
    <AccountField label={t("handTo")} bind:value={handTo} hint={t("handToHint")} />
    {#if !enabled}<AccountField label={t("takeFrom")} bind:value={takeFrom} hint={t("takeFromHint")} />{/if}
    <TextArea label={t("leaveReply")} bind:value={reply} rows={3} />
    {#if account.forward}<Checkbox label={t("keepForwarding")} bind:checked={keepsForwarding} />{/if}
    <Checkbox label={t("cancelMeetings")} hint={t("cancelMeetingsHint")} bind:checked={cancelsMeetings} />
    {#if plan}
      <div class="stack" aria-live="polite" {@attach (part) => part.scrollIntoView({ block: "nearest" })}>
        {@render outcome(plan, false)}
      </div>
    {/if}
  </FormDialog>
{/if}
