<!-- Actions for the open conversation. -->
<script lang="ts">
  import ArrowLeft from "@lucide/svelte/icons/arrow-left";
  import ChevronDown from "@lucide/svelte/icons/chevron-down";
  import ChevronUp from "@lucide/svelte/icons/chevron-up";
  import Mail from "@lucide/svelte/icons/mail";
  import { markRead } from "../mail/actions";
  import { openEmail } from "../mail/route.svelte";
  import { view } from "../mail/view.svelte";
  import { may } from "../sharing/rights";
  import { t } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import { isOnePane } from "../ui/layout.svelte";
  import MailActions from "./MailActions.svelte";

  async function leaveUnread() {
    await markRead(false);
    openEmail(undefined);
  }
</script>

<div class="toolbar" role="toolbar" aria-label={t("reader.label")}>
  {#if isOnePane()}
    <IconButton label={t("ui.back")} onclick={() => openEmail(undefined)}>
      <ArrowLeft size={20} class="flips" />
    </IconButton>
  {/if}
  <MailActions more={[may("maySetSeen") && ["action.markUnread", Mail, leaveUnread, "U", "word.unread"]]} />
  <span class="previous">
    <IconButton label={t("reader.previous")} shortcut="k" onclick={() => view.step(-1)}>
      <ChevronUp size={20} />
    </IconButton>
  </span>
  <IconButton label={t("reader.next")} shortcut="j" onclick={() => view.step(1)}>
    <ChevronDown size={20} />
  </IconButton>
</div>

<style>
  .toolbar {
    display: flex;
    align-items: center;
    flex-wrap: wrap;
    min-height: 48px;
    padding-inline: var(--space-2);
    border-block-end: 1px solid var(--line);
    background: var(--surface);
  }
  :global([dir="rtl"] .flips) {
    scale: -1 1;
  }
  @media (width < 760px) {
    .previous {
      display: none;
    }
    .toolbar {
      padding-inline: var(--space-1);
    }
  }
  @media print {
    .toolbar {
      display: none;
    }
  }
</style>
