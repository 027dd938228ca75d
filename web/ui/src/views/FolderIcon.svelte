<!-- The icon of a folder by its role. -->
<script lang="ts">
  import Archive from "@lucide/svelte/icons/archive";
  import Clock from "@lucide/svelte/icons/clock";
  import File from "@lucide/svelte/icons/file-pen-line";
  import Folder from "@lucide/svelte/icons/folder";
  import Inbox from "@lucide/svelte/icons/inbox";
  import Send from "@lucide/svelte/icons/send";
  import ShieldAlert from "@lucide/svelte/icons/shield-exclamation-point";
  import Trash from "@lucide/svelte/icons/trash";
  import type { Component } from "svelte";

  let { role }: { role: string | null } = $props();
  const ICONS: Record<string, Component<any>> = {
    inbox: Inbox,
    snoozed: Clock,
    drafts: File,
    sent: Send,
    archive: Archive,
    junk: ShieldAlert,
    trash: Trash,
  };
  const Icon = $derived(ICONS[role ?? ""] ?? Folder);
</script>

<Icon size={18} />
