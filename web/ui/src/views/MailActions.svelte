<!-- The buttons that act on the open conversation or the selected rows. The first ones have words, as many as fit. -->
<script lang="ts" module>
  import type { Key } from "../text";
  import type { MenuItem } from "../ui/Menu.svelte";

  /** `word` is shown in place of a long label, and is a part of it. */
  export type Action = [
    label: Key,
    icon: MenuItem["icon"],
    run: () => unknown,
    shortcut?: string,
    word?: Key,
  ];
</script>

<script lang="ts">
  import Archive from "@lucide/svelte/icons/archive";
  import Clock from "@lucide/svelte/icons/clock";
  import Copy from "@lucide/svelte/icons/copy";
  import FolderInput from "@lucide/svelte/icons/folder-input";
  import Inbox from "@lucide/svelte/icons/inbox";
  import ShieldAlert from "@lucide/svelte/icons/shield-exclamation-point";
  import Tag from "@lucide/svelte/icons/tag";
  import Trash from "@lucide/svelte/icons/trash";
  import { jmap } from "../jmap/client";
  import { archive, reportJunk, reportNotJunk } from "../mail/actions";
  import { unsnooze } from "../mail/snooze";
  import { view } from "../mail/view.svelte";
  import { may, mayMoveTo } from "../sharing/rights";
  import { language, t } from "../text";
  import IconButton from "../ui/IconButton.svelte";
  import { deleteTargets } from "./deleting";
  import { openDialog } from "./dialogs.svelte";

  let { more }: { more: (Action | false)[] } = $props();
  const role = $derived(view.mailbox?.role);
  const ask = (kind: "move" | "labels" | "snooze" | "copyHome") => () => openDialog({ kind });
  const offered = $derived<(Action | false)[]>([
    role !== "archive" && mayMoveTo("archive") && ["action.archive", Archive, archive, "y"],
    may("mayRemoveItems") && [
      role === "trash" ? "action.destroy" : "action.delete",
      Trash,
      deleteTargets,
      "d",
    ],
    role === "junk"
      ? mayMoveTo("inbox") && ["action.notJunk", Inbox, reportNotJunk]
      : mayMoveTo("junk") && ["action.junk", ShieldAlert, reportJunk, "!", "word.junk"],
    may("mayRemoveItems") && ["action.move", FolderInput, ask("move"), "m", "word.move"],
    may("maySetKeywords") && ["label.all", Tag, ask("labels"), "l"],
    !jmap.isShared && role === "snoozed" && ["action.unsnooze", Inbox, unsnooze],
    jmap.isShared ? ["sharing.copy", Copy, ask("copyHome")] : ["action.snooze", Clock, ask("snooze"), "b"],
    ...more,
  ]);
  const actions = $derived(offered.filter((action) => action !== false));

  function fitWords(bar: HTMLElement) {
    void [actions, language()];
    const observer = new ResizeObserver(() => {
      const words = [...bar.querySelectorAll("span")].reverse();
      for (const word of words) word.hidden = false;
      for (const word of words) word.hidden = bar.scrollWidth > bar.clientWidth;
    });
    observer.observe(bar);
    return () => observer.disconnect();
  }
</script>

<div style:--count={actions.length} {@attach fitWords}>
  {#each actions as [label, Icon, run, shortcut, word] (label)}
    <IconButton label={t(label)} {shortcut} onclick={() => run()}>
      <Icon size={18} /><span>{t(word ?? label)}</span>
    </IconButton>
  {/each}
</div>

<style>
  div {
    display: flex;
    flex: 1 0 calc(var(--count) * var(--control));
    height: var(--control);
    contain: size layout;
  }
  div > :global(button) {
    display: flex;
    gap: 5px;
    width: auto;
    padding-inline: calc(var(--control) / 2 - 9px);
    font-size: var(--text-s);
    font-weight: 500;
    white-space: nowrap;
  }
</style>
