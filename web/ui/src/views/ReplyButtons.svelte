<!-- Answers to a conversation, below its last message. -->
<script lang="ts">
  import Forward from "@lucide/svelte/icons/forward";
  import List from "@lucide/svelte/icons/list";
  import PenLine from "@lucide/svelte/icons/pen-line";
  import Reply from "@lucide/svelte/icons/reply";
  import ReplyAll from "@lucide/svelte/icons/reply-all";
  import { jmap, type Email, type Id } from "../jmap/client";
  import { hasList } from "../mail/conversation.svelte";
  import { isMe } from "../mail/people";
  import { isTemplate } from "../mail/templates";
  import { t } from "../text";
  import Button from "../ui/Button.svelte";
  import { compose } from "./onDemand";

  /** `answered`: the message that `email` answers, if that is a draft. */
  let { email, answered }: { email: Email; answered?: Id } = $props();
  const others = $derived([...(email.to ?? []), ...(email.cc ?? [])].filter((person) => !isMe(person)));
</script>

<div>
  {#if isTemplate(email)}
    <Button kind="primary" onclick={() => compose({ kind: "template", email: email.id })}>
      <PenLine size={17} />{t("compose.useTemplate")}
    </Button>
    {#if !jmap.isShared}
      <Button onclick={() => compose({ kind: "editTemplate", email: email.id })}>
        {t("compose.editTemplate")}
      </Button>
    {/if}
  {:else if email.keywords.$draft}
    <Button kind="primary" onclick={() => compose({ kind: "draft", email: email.id, answered })}>
      <PenLine size={17} />{t("action.editDraft")}
    </Button>
  {:else}
    <Button onclick={() => compose({ kind: "reply", email: email.id })}>
      <Reply size={17} class="flips" />{t("action.reply")}
    </Button>
    {#if others.length > 0}
      <Button onclick={() => compose({ kind: "replyAll", email: email.id })}>
        <ReplyAll size={17} class="flips" />{t("action.replyAll")}
      </Button>
    {/if}
    {#if hasList(email)}
      <Button onclick={() => compose({ kind: "replyList", email: email.id })}>
        <List size={17} class="flips" />{t("action.replyList")}
      </Button>
    {/if}
    <Button onclick={() => compose({ kind: "forward", email: email.id })}>
      <Forward size={17} class="flips" />{t("action.forward")}
    </Button>
  {/if}
</div>

<style>
  div {
    display: flex;
    flex-wrap: wrap;
    gap: var(--space-2);
    margin-block: var(--space-4) var(--space-6);
  }
  :global(:has(> .window)) + div {
    display: none;
  }
  @media (width < 760px) {
    div {
      gap: var(--space-1);
    }
    div :global(button) {
      flex: 1;
      padding-inline: var(--space-1);
      font-size: var(--text-s);
    }
  }
  @media print {
    div {
      display: none;
    }
  }
</style>
