<!-- Accept, Maybe and Decline, and the address that answers. -->
<script lang="ts">
  import { onMount } from "svelte";
  import { whileSending } from "../compose/outgoing";
  import { t as senderText } from "../compose/senderText";
  import { JmapError, type EmailSummary } from "../jmap/client";
  import Button from "../ui/Button.svelte";
  import { showToast } from "../ui/toasts.svelte";
  import { storedText } from "./format";
  import type { Answer, Invitation } from "./invitation";
  import { answerOf } from "./keywords";
  import { findResponder, respond } from "./respond";
  import type { Responder } from "./responder";
  import type { Schedule } from "./schedule";
  import { markedAnswer } from "./status";
  import { t, type TextKey } from "./text";

  interface Props {
    email: EmailSummary;
    invitation: Invitation;
    schedule?: Schedule;
    ondone: () => Promise<void>;
  }
  let { email, invitation, schedule, ondone }: Props = $props();
  const BUTTONS: [Answer, TextKey][] = [
    ["ACCEPTED", "invitation.accept"],
    ["TENTATIVE", "invitation.maybe"],
    ["DECLINED", "invitation.decline"],
  ];
  let responder = $state.raw<Responder>();
  let isSending = $state(false);
  /** The answer that waits for consent, because it would change the stored event and the card has not said so. */
  let pending = $state<Answer>();
  const answer = $derived(markedAnswer(invitation, schedule ?? {}, answerOf(email)));
  const updates = $derived(schedule?.verdict?.step === "update");

  onMount(() => {
    findResponder(email.id, invitation).then(
      (found) => (responder = found),
      () => undefined,
    );
  });

  async function send(chosen: Answer, replace: boolean) {
    if (isSending) return;
    isSending = true;
    try {
      await whileSending(() => respond(email, invitation, chosen, replace));
      pending = undefined;
      await ondone();
    } catch (error) {
      if (!(error instanceof JmapError)) throw error;
      pending = error.type === "invitationChanged" ? chosen : undefined;
      if (pending) await ondone();
      else report(error);
    } finally {
      isSending = false;
    }
  }

  function report({ type }: JmapError) {
    if (type === "foreignMask")
      return void showToast(senderText("sender.foreignMask"), { kind: "error", seconds: 20 });
    const key = type === "invitationMismatch" ? "invitation.mismatch" : "invitation.failed";
    showToast(t(key), { kind: "error", seconds: 10 });
  }
</script>

{#if !responder?.isOrganizer}
  <div class="answers" role="group" aria-label={t("invitation.label")}>
    {#each BUTTONS as [chosen, label] (chosen)}
      <Button
        kind={answer === chosen ? "primary" : "plain"}
        aria-pressed={answer === chosen}
        aria-disabled={isSending}
        onclick={() => send(chosen, updates)}
      >
        {t(label)}
      </Button>
    {/each}
  </div>
  {#if pending && !updates}
    {const chosen = $derived(pending)}
    {const stored = $derived(schedule?.stored)}
    <div class="consent" role="alert">
      <p>{t("invitation.changed")}</p>
      {#if stored}<p dir="auto">{t("invitation.stored", { event: storedText(stored) })}</p>{/if}
      <Button aria-disabled={isSending} onclick={() => send(chosen, true)}>{t("invitation.replace")}</Button>
    </div>
  {/if}
  {#if updates}<p class="hint">{t("invitation.answerUpdates")}</p>{/if}
  <p class="hint">{responder ? t("invitation.from", { address: responder.email }) : ""}</p>
{/if}

<style>
  .answers {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    margin-block: var(--space-2) var(--space-1);
  }
  .consent {
    display: grid;
    justify-items: start;
    gap: var(--space-1);
    margin-block: var(--space-2) var(--space-1);
    padding: var(--space-2) var(--space-3);
    border-radius: var(--radius-s);
    background: var(--notice-back);
    color: var(--notice-ink);
    font-size: var(--text-s);
  }
  .hint {
    min-height: 1lh;
    color: var(--ink-2);
    font-size: var(--text-s);
  }
  @media print {
    .answers,
    .hint {
      display: none;
    }
  }
</style>
